services:
  db:
    image: postgres:16
    ports: ['5432:5432']
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }

services:
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: shop }
    ports: ['5432:5432']

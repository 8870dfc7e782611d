services:
  api:
    build: .
    restart: always
    ports: ['3000:3000']

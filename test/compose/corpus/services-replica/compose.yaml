services:
  reader:
    image: postgres:16
    command: sh -c "pg_basebackup -h writer -D /var/lib/postgresql/data -R && exec postgres"
  writer:
    image: example/shop-postgres
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
  archive:
    image: postgres:16
  tables:
    image: amacneil/dbmate
    volumes: ['./sql:/db/migrations']
  api:
    image: node:22
    working_dir: /app
    volumes: ['.:/app']
    command: node api.js
    ports: ['3000']

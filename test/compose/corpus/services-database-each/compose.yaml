services:
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: pw, POSTGRES_MULTIPLE_DATABASES: 'orders,billing' }
    volumes: ['./init:/docker-entrypoint-initdb.d']
  migrate-orders:
    image: migrate/migrate
    volumes: ['./orders:/migrations']
    command: -path /migrations -database postgres://postgres:pw@db/orders up
  migrate-billing:
    image: postgres:16
    volumes: ['./billing:/sql']
    command: psql -h db -U postgres -d billing -f /sql/1_items.sql
  orders:
    image: node:22
    working_dir: /app
    volumes: ['.:/app']
    command: node api.js
    ports: ['3000']
    environment: { DATABASE_URL: 'postgres://postgres:pw@db/orders' }
  billing:
    image: node:22
    working_dir: /app
    volumes: ['.:/app']
    command: node api.js
    ports: ['3000']
    environment: { DB_HOST: db, DB_NAME: billing, DB_USER: clerk, DB_PASSWORD: pw2 }

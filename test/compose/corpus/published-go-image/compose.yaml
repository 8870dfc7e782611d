services:
  api:
    image: registry.example.com/ledger:latest
    restart: always
    ports: ['8080:8080']

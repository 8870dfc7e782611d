services:
  db:
    image: postgres:16
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
  bootstrap:
    build: .
    command: node bootstrap.js
    restart: on-failure:3
  catalog:
    build: .
    healthcheck: { test: [CMD, node, probe.js], interval: 5s }
    expose: [4000]
    stop_signal: SIGINT
    stop_grace_period: 1m30s
  search:
    build: .
    environment: { PORT: 5000 }
    healthcheck: { test: node ready.js }
  web:
    build: .
    command: sh start.sh
    ports: ['8080:8080']
    depends_on:
      bootstrap: { condition: service_started }
      catalog: { condition: service_healthy }
      search: { condition: service_healthy }

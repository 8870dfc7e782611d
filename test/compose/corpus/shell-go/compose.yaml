services:
  db: { image: postgres }
  schema: { image: migrate/migrate, volumes: ['./sql:/sql'], command: [-path, /sql, up] }
  api: { build: ., ports: ['8080:8080'] }

services:
  api:
    image: golang:1.24
    working_dir: /app
    volumes: ['.:/app']
    command: go run .
    ports: ['8080:8080']
  cache:
    image: redis:7
x-orrery:
  load:
    steps:
      - request: POST /likes
      - request: GET /likes

services:
  boards:
    image: example/boards:2
    command: [./start.sh]
    restart: always
    ports: ['80:1337']
    environment: { DATABASE_URL: 'postgres://postgres:boards-local@db/postgres' }
  db:
    image: postgres:16
    environment: { POSTGRES_PASSWORD: boards-local }

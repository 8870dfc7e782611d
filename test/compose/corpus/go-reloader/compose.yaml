services:
  gateway:
    build: .
    restart: always
    ports: ['8080:8080']
    volumes: ['.:/src']
    working_dir: /src/gateway
    environment: { GOMAXPROCS: 1 }
  store:
    build: .
    restart: always
    volumes: ['.:/src']
    working_dir: /src/store
  db:
    image: postgres:16

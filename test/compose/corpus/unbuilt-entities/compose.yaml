services:
  api:
    build: .
    restart: always
    ports: ['3000:3000']
    environment: { REDIS_URL: 'redis://host.docker.internal:6380' }
  cache:
    image: redis:7
    ports: ['6380:6379']

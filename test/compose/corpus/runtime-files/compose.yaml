services:
  api:
    build: .
    restart: always
    ports: ['8080:8080']
    volumes: ['photos:/photos', './container.json:/srv/shop/settings.json:ro']
    tmpfs: [/cache]
    secrets: [signing-key]
    environment: [AWS_REGION, 'QUEUES=http://queues:9324', 'DATABASE=postgres://db:6432/shop']
  resizer:
    build: .
    init: true
    volumes_from: ['api:ro']
  queues:
    image: softwaremill/elasticmq
  db:
    image: postgres:16
    command: -p 6432
    environment: { POSTGRES_HOST_AUTH_METHOD: trust }
volumes:
  photos:
secrets:
  signing-key: { external: true }

services:
  api:
    build: { context: ., target: release, args: { REGION: eu } }
    restart: always
    ports: ['3000:3000']

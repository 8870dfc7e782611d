services:
  api:
    build: { context: ., target: release, args: [REGION] }
    restart: always
    ports: ['3000:3000']

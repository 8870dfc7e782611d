services:
  web: { build: ., command: [web], ports: ['3000:3000'] }
  worker: { build: ., command: [worker], environment: { QUEUES: mail billing } }

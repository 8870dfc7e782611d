services:
  api: { build: ., env_file: .env.docker, ports: ['3000:3000'] }

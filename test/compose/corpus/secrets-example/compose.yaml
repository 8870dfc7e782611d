services:
  db: { image: postgres, environment: { POSTGRES_PASSWORD: shop } }
  api: { build: ., env_file: .env, ports: ['3000:3000'] }

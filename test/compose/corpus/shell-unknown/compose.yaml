services:
  db: { image: postgres }
  api: { build: ., ports: ['3000:3000'] }

services:
  api: { build: ., ports: ['8080:8080'] }

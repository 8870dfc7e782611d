services:
  kafka1: &broker
    image: apache/kafka
    environment:
      KAFKA_DEFAULT_REPLICATION_FACTOR: 2
      KAFKA_MIN_INSYNC_REPLICAS: 2
      KAFKA_LOG_RETENTION_MS: 1000
  kafka2: *broker
  topics:
    image: apache/kafka
    command: kafka-topics.sh --create --topic audit --replication-factor 1 --config min.insync.replicas=1
  api:
    image: node:22
    working_dir: /app
    volumes: ['.:/app']
    command: node api.js
    ports: ['3000']

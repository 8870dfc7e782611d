# Every write passes through the cache to the database, so none is lost and no read is more than 5 s stale.
# The twin's cache acknowledges a write before the database has it.
question: Does the cache keep prices fresh and durable?
duration: 15s
components:
  users: { type: clients, rate: 10/s, reads: 80%, keys: 10, calls: { api: { timeout: 1s, retries: 1 } } }
  api: { type: server, instances: 2, calls: { prices: { timeout: 500ms } } }
  prices: { type: cache, ttl: 2s, calls: { db: { timeout: 300ms } } }
  db: { type: sql database, deduplication: yes }
checks:
  reads: at most 5s stale
  writes: never lost
  recovery: within 10s

# The replica may promote itself, so the store stays available, but guarantees neither its writes nor fresh reads.
# The twin waits 30 s before it fails over.
question: Does a store that prefers availability survive the loss of its primary?
duration: 10s
components:
  users:
    type: clients
    rate: 8/s
    reads: 50%
    keys: 10
    calls: { db: { timeout: 500ms, retries: 12, backoff: 1s } }
  db: { type: kv store, replicas: '1, async', failover: 1s, failover policy: no majority }
checks:
  availability: 99%
  recovery: within 10s
intended:
  lost-work db: The store prefers availability, so a failover may lose writes.

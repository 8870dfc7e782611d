# An operator promotes only an in-sync replica, so no acknowledged write is lost and no read is stale.
# It does not claim recovery: if the primary is lost permanently while it is alone in sync, no replica may take over.
# The twin replicates asynchronously.
question: Does a failover by an operator keep every acknowledged write?
duration: 10s
components:
  users: { type: clients, rate: 8/s, reads: 50%, keys: 10, calls: { db: { timeout: 500ms, retries: 2 } } }
  db: { type: sql database, replicas: '2, semi-sync', failover: 1s, failover policy: operator, deduplication: yes }
checks:
  writes: never lost
  reads: never stale

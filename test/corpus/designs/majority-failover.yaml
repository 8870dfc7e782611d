# A primary needs a majority, so a partition causes no split brain, lost write or stale read.
# The twin lets any replica promote itself.
question: Does a failover by majority prevent a split brain?
duration: 10s
components:
  users: { type: clients, rate: 8/s, reads: 50%, keys: 10, calls: { db: { timeout: 500ms, retries: 2 } } }
  db: { type: kv store, replicas: '2, sync', failover: 1s, failover policy: majority, deduplication: yes }
checks:
  writes: never lost
  reads: never stale
  primaries: at most one
  recovery: within 10s

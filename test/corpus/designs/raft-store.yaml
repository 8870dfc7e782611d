# Raft makes reads linearizable, and version checks prevent lost updates.
# The twin reads and writes a setting without comparing its version.
question: Do concurrent changes of a setting overwrite each other?
duration: 10s
components:
  apps: { type: clients, rate: 6/s, reads: 50%, keys: 5, calls: { api: { timeout: 2s, retries: 1 } } }
  api: { type: server, instances: 2, calls: { store: { timeout: 500ms, retries: 2, update: version } } }
  store: { type: etcd, instances: 3, deduplication: yes }
checks:
  writes: never lost
  updates: never lost
  reads: never stale
  recovery: within 10s

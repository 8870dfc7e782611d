# A failover loses acknowledged writes
# Source: GitHub, October 21 post-incident analysis, https://github.blog/2018-10-30-oct21-post-incident-analysis/
# Fix: -p "db.replicas=1, sync"
#
# The promoted replica lacks the last writes of the old primary. Synchronous replication keeps them, at the cost of latency.
question: The primary fails and its replica is promoted. Are all acknowledged writes still there?
duration: 20s
components:
  users: { type: clients, rate: 60/s, reads: 50%, calls: api }
  api: { type: server, calls: { db: { timeout: 1s } } }
  db:
    type: sql database
    deduplication: yes
    replicas: 1, async | 1, sync
    replication lag: 500ms
    failover: 3s
faults:
  - { crash: db.1, at: 8s }
checks:
  writes: never lost
  recovery: within 8s
expect: { violated: [writes] }

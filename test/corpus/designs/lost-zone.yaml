# Every tier spans three zones, and clients retry for longer than a failover takes.
# The twin's database fails over too slowly.
question: Do three tiers stay available when a zone is lost?
duration: 20s
components:
  users: { type: clients, rate: 5/s, reads: 80%, until: 6s, calls: { lb: { timeout: 2s, retries: 20, backoff: 1s } } }
  lb:
    type: load balancer
    instances: 3
    zones: [a, b, c]
    connect timeout: 200ms
    retry on: timeouts
    health check: every 1s
    calls: web
  web: { type: server, instances: 3, zones: [a, b, c], calls: { db: { timeout: 500ms } } }
  db: { type: postgres, replicas: '2, semi-sync', zones: [a, b, c], failover: 2s, failover policy: majority }
faults:
  - { zone outage: a, at: 3s }
checks:
  availability: 99.9%

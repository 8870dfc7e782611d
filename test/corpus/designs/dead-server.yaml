# Three redundant tiers. The load balancer retries around a dead server, and the clients around a dead load balancer.
# The twin's clients do not retry.
question: Do three tiers stay available when a server dies?
duration: 20s
components:
  users: { type: clients, rate: 5/s, reads: 80%, until: 6s, calls: { lb: { timeout: 2s, retries: 20, backoff: 1s } } }
  lb:
    {
      type: load balancer,
      instances: 2,
      connect timeout: 200ms,
      retry on: timeouts,
      health check: every 1s,
      calls: web,
    }
  web: { type: server, instances: 3, calls: { db: { timeout: 500ms, retries: 3 } } }
  db: { type: postgres, replicas: '2, semi-sync', failover: 2s, failover policy: majority }
faults:
  - { crash: web.1, at: 3s }
checks:
  availability: 99.9%

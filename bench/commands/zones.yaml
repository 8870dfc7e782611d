question: Does the shop recover from the loss of a zone?
duration: 40s
components:
  users: { type: clients, rate: 80/s, reads: 80%, calls: { lb: { timeout: 2s, retries: 3 } } }
  lb: { type: load balancer, instances: 3, zones: [a, b, c], health check: 1s, calls: web }
  web: { type: server, instances: 6, zones: [a, b, c], service time: exponential 10ms, calls: [redis, db] }
  redis: { type: cache, instances: 3, zones: [a, b, c], ttl: 30s }
  db: { type: sql database, replicas: '2, sync', zones: [a, b, c], failover: 3s }
faults: [{ zone outage: a, at: 10s }]
checks: { recovery: within 10s, writes: never lost }

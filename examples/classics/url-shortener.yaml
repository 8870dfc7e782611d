# URL shortener
# Fix: -p links.read-from=primary
#
# A redirect for a new link can reach a replica that lacks it, and the cache then keeps that miss.
question: Does a short link work as soon as it has been created?
duration: 10s
components:
  users: { type: clients, rate: 100/s, reads: 95%, keys: 200, calls: lb }
  lb: { type: load balancer, calls: api }
  api: { type: server, instances: 2, calls: [{ ids: { for: writes } }, redis, links] }
  ids: { type: server }
  redis: { type: cache, ttl: 24h, single flight: yes, leases: yes }
  links: { type: sql database, deduplication: yes, replicas: 1, replication lag: 500ms, read from: replicas | primary }
checks:
  read your writes: always
  p99: 50ms
expect: { violated: [read your writes] }

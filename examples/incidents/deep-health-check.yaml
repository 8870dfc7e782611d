# A deep health check turns a partial failure into an outage
# Source: David Yanacek, Implementing health checks, https://aws.amazon.com/builders-library/implementing-health-checks/
# Fix: -p api.readiness-probe.through=none
#
# Only search needs the index, but the readiness probe checks it, so all instances leave the load balancer together.
question: The search index is down. Can users still check out?
duration: 30s
components:
  shoppers: { type: clients, rate: 50/s, reads: 0%, endpoint: checkout, calls: lb }
  searchers: { type: clients, rate: 10/s, endpoint: search, calls: lb }
  lb: { type: load balancer, timeout: 1s, calls: api }
  api:
    type: server
    instances: 3
    readiness probe: { every: 2s, through: index | none }
    endpoints:
      checkout: { calls: orders }
      search: { service time: 5ms, calls: { index: { timeout: 1s } } }
  orders: { type: sql database, deduplication: yes }
  index: { type: server, service time: 10ms }
faults:
  - { crash: index, at: 8s, for: 15s }
checks:
  availability: 99.9% for shoppers
  writes: never lost
expect: { violated: [availability (shoppers)] }

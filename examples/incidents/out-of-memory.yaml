# An out-of-memory crash loop
# Source: Google, Site Reliability Engineering, chapter 22 (Resource Exhaustion), https://sre.google/sre-book/addressing-cascading-failures/
# Fix: -p api.max-concurrency=60
#
# Requests pile up behind a slow database until each instance is killed. The restart takes longer than the slowdown did.
question: The database is slow for four seconds. Does the API survive?
duration: 40s
components:
  users: { type: clients, rate: 120/s, calls: { lb: { timeout: 5s } } }
  lb: { type: load balancer, timeout: 5s, calls: api }
  api:
    type: server
    instances: 2
    memory: 512Mi
    memory per request: 6Mi
    startup time: 15s
    max concurrency: unlimited | 60
    calls: { db: { timeout: 5s } }
  db: { type: kv store, cores: 2, service time: exponential 5ms }
faults:
  - { slow: db, by: 20x, at: 8s, for: 4s }
checks:
  recovery: within 5s
expect: { violated: [recovery] }

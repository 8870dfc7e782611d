# Cold cache
# Source: Slack, Slack's Incident on 2-22-22, https://slack.engineering/slacks-incident-on-2-22-22/
# Fix: -p actions.0.at=23s
#
# The database can serve only the cache misses. Once the cache is empty, queries time out, so nothing refills it.
# The operator throttles traffic until the cache is warm, and then lifts the limit.
question: The cache restarts empty at peak. Does it ever fill again?
duration: 60s
components:
  users:
    type: clients
    rate: [40/s, ramp to 200/s from 5s over 12s]
    keys: 600
    calls: { gate: { timeout: 1s, retries: 1 } }
  gate: { type: rate limiter, rate: 5000/s, calls: web }
  web: { type: server, cores: 2, calls: { db: { cache: memcached, cache timeout: 20ms, timeout: 300ms } } }
  memcached: { type: cache }
  db: { type: kv store, service time: exponential 14ms }
faults:
  - { restart: memcached, at: 22s }
actions:
  - { set limit: gate, to: 30/s, at: never | 23s }
  - { set limit: gate, to: 100/s, at: 36s }
  - { set limit: gate, to: 5000/s, at: 44s }
checks:
  recovery: within 30s
expect: { violated: [recovery] }

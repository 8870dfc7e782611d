# Distributed rate limiter
# Fix: -p gateways.counters=shared
#
# Each key is a user. Three gateways that count on their own admit three times the limit.
question: Is every user held to ten requests per second?
duration: 10s
components:
  users: { type: clients, rate: 200/s, keys: 20, calls: lb }
  lb: { type: load balancer, calls: gateways }
  gateways:
    type: rate limiter
    instances: 3
    rate: 10/s
    per: user
    algorithm: sliding window log
    counters: local | shared
    calls: api
  api: { type: server, instances: 2 }
checks:
  rate limit: kept
expect: { violated: [rate limit] }

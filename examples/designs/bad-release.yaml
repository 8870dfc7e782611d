question: A new version of the shop fails 90% of requests.
  Does the rollout reach every instance?
duration: 30s

components:
  customers: { type: clients, rate: 200/s, calls: { front: { timeout: 500ms } } }
  front: { type: load balancer, health check: every 100ms, retry on: read errors, calls: shop }
  shop: { type: server, instances: 8, service time: exponential 4ms, calls: stock }
  stock: { type: kv store }

  next:
    type: release
    target: shop
    at: 5s
    strategy: rolling | canary # a canary is evaluated before the other instances are updated
    error rate: 90%

checks:
  latency: p99 <= 250ms

expect: { violated: [latency] }

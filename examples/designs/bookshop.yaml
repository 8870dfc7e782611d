question: The primary of the order database crashes.
  How long does failover take, and is an acknowledged write lost?
duration: 30s

components:
  readers:
    type: clients
    rate: 200/s
    reads: 85%
    keys: 800
    calls:
      front: { timeout: 800ms, retries: 1 }

  front: { type: load balancer, calls: shop }

  shop:
    type: server
    instances: 3
    cores: 2
    service time: lognormal median 2ms p99 15ms
    calls:
      orders:
        cache: shelf
        timeout: 300ms

  shelf:
    type: cache
    capacity: 400 keys
    ttl: 15s

  orders:
    type: kv store
    deduplication: yes
    replicas: 1, async
    failover: after 4s | after 1s # compare slow and fast failure detection
    service time: exponential 5ms
    cores: 4

faults:
  - { crash: orders.1, at: 10s, for: 10s }

checks:
  latency: p97 <= 300ms
  recovery: within 5s
  writes: never lost

expect: { violated: [latency] }

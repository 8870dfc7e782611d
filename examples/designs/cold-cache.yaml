question: A popular page expires from the cache while the database is slow.
  Does single flight prevent a cache stampede?
duration: 20s

components:
  crowd:
    type: clients
    rate: 220/s
    keys: 4
    calls:
      site: { timeout: 600ms }

  site:
    type: server
    cores: 4
    service time: 1ms
    calls:
      articles:
        cache: memory
        timeout: 600ms

  memory:
    type: cache
    ttl: 1500ms
    single flight: no | yes

  articles: # capacity: about 110 requests per second
    type: kv store
    cores: 4
    service time: exponential 36ms

faults:
  - { slow: articles, by: 8x, at: 6s, for: 3s }

checks:
  latency: p90 <= 250ms
  recovery: within 4s

expect: { violated: [latency, recovery] }

question: A stock service is slow for two seconds.
  Does a retry storm keep the shop down afterwards?
duration: 24s

components:
  visitors:
    type: clients
    rate: 110/s
    calls:
      web: { timeout: 300ms, retries: 3 | 1, backoff: 20ms }

  web:
    type: server
    cores: 4
    service time: 1ms
    calls:
      stock: { timeout: 300ms }

  stock: # capacity: about 280 requests per second
    type: server
    cores: 2
    service time: exponential 7ms

faults:
  - { slow: stock, by: 12x, at: 6s, for: 2s }

checks:
  recovery: within 6s

expect: { violated: [recovery] }

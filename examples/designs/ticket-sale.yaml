question: Traffic spikes when tickets go on sale.
  Does a tighter rate limit serve more users?
duration: 36s

components:
  fans:
    type: clients
    rate: [80/s, 900/s from 8s, 80/s from 18s]
    calls:
      door: { retries: 1, backoff: 300ms }

  door:
    type: rate limiter
    rate: 350/s | 1000/s
    calls: box office

  box office:
    type: server
    instances: 3
    cores: 2
    service time: lognormal median 6ms p99 40ms
    calls:
      seats: { timeout: 250ms }
      weather:
        timeout: 60ms
        optional: yes
        circuit breaker: opens after 5 failures for 4s

  seats: { type: server, cores: 4, service time: 7ms }
  weather: { type: server, cores: 2, service time: 4ms }

faults:
  - { slow: weather, by: 25x, at: 10s, for: 5s }

checks:
  latency: p90 <= 400ms
  recovery: within 5s

expect: { violated: [latency] }

question: A worker that counts clicks per second is in a crash loop.
  Is each click counted exactly once?
duration: 10s

components:
  visitors: { type: clients, rate: 50/s, keys: 5, until: 6s, calls: clicks }
  clicks: { type: stream, checkpoint interval: 1s }

  counts:
    type: window aggregator
    source: clicks
    size: 1s
    instances: 2
    emit: immediately | on checkpoint # immediate results are emitted again after a crash

faults:
  - { crash loop: counts.1, every: 700ms, down: 50ms, at: 2s, for: 3s }

checks:
  windows: exactly once

expect: { violated: [windows] }

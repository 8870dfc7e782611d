question: The payment provider is slow for three minutes.
  Are customers charged twice?
duration: 12m

components:
  checkout:
    type: clients
    rate: 90/m
    until: 8m
    calls: bills

  bills:
    type: queue
    deduplication: yes
    visibility timeout: 20s
    max attempts: 20

  cashier:
    type: workers
    instances: 3
    concurrency: 4
    queue: bills
    calls:
      cards: { timeout: 8s }

  cards:
    type: payment service
    service time: lognormal median 250ms p99 1500ms
    idempotency keys: ignored | durable # durable keys let the provider detect a retry

faults:
  - { slow: cards, by: 15s, at: 2m, for: 3m }

checks:
  messages: never lost
  payments: charged once

expect: { violated: [payments] }

question: Billing crashes between writing a bill and committing its offset.
  Is each order billed exactly once?
duration: 20s

components:
  customers: { type: clients, rate: 40/s, until: 6s, calls: { orders: { timeout: 1s, retries: 2 } } }

  orders:
    type: partitioned log
    deduplication: yes
    broker session timeout: 1s
    replica lag time: 500ms
    request timeout: 1500ms
    delivery timeout: 3s

  billing:
    type: log processor
    source: orders
    service time: 20ms
    session timeout: 1s
    fetch timeout: 500ms
    commit: after | transactional # commit offsets after the bills, or in the same transaction

faults:
  - { pause: billing, at: 3s, for: 600ms }
  - { crash: billing, at: 3700ms, for: 200ms }
  - { crash: orders.brokers.1, at: 5s, for: 1s }

checks:
  effects: exactly once

expect: { violated: [effects] }

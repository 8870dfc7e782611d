question: Billing crashes while the payment provider is slow.
  Is each order charged once, and is each customer notified?
duration: 40s

components:
  shop: { type: clients, rate: 12/s, until: 25s, calls: orders }
  orders: { type: event store }

  billing:
    type: event handler
    source: orders
    checkpoint: before | after # save the position before or after handling an event
    emits: paid
    calls:
      cards: { timeout: 4s }

  notices: { type: event handler, source: orders, event type: paid, calls: post }
  cards: { type: payment service, service time: lognormal median 250ms p99 2s, idempotency keys: durable }
  post: { type: courier, deduplication: yes }

faults:
  - { slow: cards, by: 4x, at: 5s, for: 8s }
  - { crash: billing, at: 9s, for: 500ms }

checks:
  payments: charged once
  effects: exactly once

expect: { violated: [effects] }

question: The shop crashes between committing an order and publishing its event.
  Is every order billed exactly once?
duration: 16s

components:
  customers:
    type: clients
    rate: 40/s
    until: 11s
    calls:
      shop: { timeout: 300ms, retries: 3 }

  shop:
    type: outbox service
    publish: after commit | outbox # a dual write, or a transactional outbox
    timeout: 200ms
    calls: [orders, events]

  orders: { type: sql database, deduplication: yes }
  relay: { type: outbox relay, timeout: 200ms, calls: [orders, events] }
  events: { type: queue, deduplication: yes, visibility timeout: 500ms }

  billing:
    type: workers
    queue: events
    inbox: yes
    concurrency: 4
    calls: { bills: { timeout: 200ms } }

  bills: { type: sql database, deduplication: yes }

faults:
  - { link delay: '* -> shop', by: 20ms, at: 3s, for: 4s }
  - { crash loop: shop, every: 500ms, down: 100ms, at: 3s, for: 4s }

checks:
  effects: exactly once

expect: { violated: [effects] }

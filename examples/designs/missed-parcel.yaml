question: A shop that receives delivery webhooks is down for three seconds.
  Does it receive every event eventually?
duration: 20s

components:
  parcels: { type: clients, rate: 30/s, until: 12s, calls: carrier }

  carrier:
    type: webhook sender
    calls:
      shop: { timeout: 200ms, retries: 3 | 40, backoff: 300ms }

  shop:
    type: webhook receiver
    service time: 4ms
    ack: after storing

faults:
  - { crash: shop, at: 4s, for: 3s }

checks:
  effects: exactly once

expect: { violated: [effects] }

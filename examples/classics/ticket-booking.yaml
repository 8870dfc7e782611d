# Ticket booking
# Fix: -p bank.idempotency-keys=durable
#
# A slow payment times out and is retried, although it has gone through. "Sold out" is a valid answer, and ends a request before its payment.
question: Is each buyer charged once when the bank is slow during the sale?
duration: 10s
components:
  buyers: { type: clients, rate: 40/s, reads: 0%, calls: { api: { timeout: 5s } } }
  api:
    type: server
    calls:
      - prices: { as: read }
      - seats: { expected rejection: sold out }
      - bank: { timeout: 300ms, retries: 5 }
  prices: { type: kv store }
  seats: { type: warehouse, stock: 200, deduplication: yes }
  bank: { type: payment service, idempotency keys: ignored | durable }
faults:
  - { link delay: bank -> api, by: 400ms, at: 3s, for: 500ms }
checks:
  payments: charged once
  availability: 99%
expect: { violated: [payments] }

# The queue redelivers until a job succeeds and an inbox drops the repeats, so each order takes effect exactly once.
# A redelivery can wait for the row lock of a dead worker, so the default timeout of 10 s would miss the recovery time.
# The twin has no inbox.
question: Is every accepted order processed exactly once?
duration: 10s
components:
  buyers: { type: clients, rate: 5/s, reads: 0%, calls: { orders: { timeout: 500ms, retries: 2 } } }
  orders: { type: queue, visibility timeout: 2s, max attempts: unlimited }
  billing:
    type: workers
    instances: 2
    concurrency: 4
    queue: orders
    inbox: yes
    service time: 10ms
    calls: { db: { timeout: 1s } }
  db: { type: sql database }
checks:
  messages: never lost
  effects: exactly once
  recovery: within 10s

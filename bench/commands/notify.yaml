question: Are notifications sent although the providers fail now and then?
components:
  services: { type: clients, rate: 40/s, reads: 0%, endpoints: { email: 50%, sms: 10%, push: 40% }, calls: gate }
  gate: { type: rate limiter, rate: 200/s, calls: api }
  api:
    {
      type: server,
      instances: 2,
      calls: log,
      endpoints: { email: { calls: emailq }, sms: { calls: smsq }, push: { calls: pushq } },
    }
  log: { type: sql database }
  emailq: { type: queue, dead letter queue: dlq }
  smsq: { type: queue, dead letter queue: dlq }
  pushq: { type: queue, dead letter queue: dlq }
  dlq: { type: queue }
  emailer: { type: workers, queue: emailq, instances: 2, concurrency: 10, calls: { ses: { retries: 3 } } }
  texter: { type: workers, queue: smsq, instances: 2, concurrency: 10, calls: { carrier: { retries: 3 } } }
  pusher: { type: workers, queue: pushq, instances: 2, concurrency: 10, calls: { apns: { retries: 3 } } }
  ses: { type: server, latency: 150ms, error rate: 1% }
  carrier: { type: server, latency: 300ms, error rate: 2% }
  apns: { type: server, latency: 50ms, error rate: 1% }
checks: { availability: 99.9%, messages: never lost, queue delay: p99 < 10s }

# Chat service
# Fix: -p outbox.ordered=yes
#
# Each key is a conversation. Two workers can take its messages at the same time, and the later message can arrive first.
question: Do the messages of a conversation arrive in order?
duration: 10s
components:
  senders: { type: clients, rate: 40/s, reads: 0%, keys: 20, skew: uniform, calls: lb }
  lb: { type: load balancer, policy: hash by key, calls: chat }
  chat: { type: server, instances: 2, calls: [history, outbox] }
  history: { type: quorum store }
  outbox: { type: queue, deduplication: yes, ordered: no | yes }
  pushers: { type: workers, queue: outbox, instances: 4, latency: exponential 40ms, calls: phones }
  phones: { type: server }
checks:
  message order: per key
  messages: never lost
expect: { violated: [message order] }

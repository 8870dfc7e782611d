# Notification service
# Fix: -p texter.commit=after
#
# A consumer that commits its offsets first loses its batch in a crash. Commit afterwards, and let the provider drop the repeats.
question: Is every notification sent once if a consumer crashes?
duration: 18s
components:
  services: { type: clients, rate: 20/s, until: 5s, calls: api }
  api: { type: server, calls: events }
  events: { type: kafka, partitions: 2 }
  texter:
    type: consumer group
    source: events
    service time: 80ms # slower than the burst, so it works on batches
    session timeout: 6s # with Kafka's default, its partitions would wait for 45 s
    commit: before | after
    calls: sms
  mailer: { type: consumer group, source: events, calls: email }
  sms: { type: courier, deduplication: yes }
  email: { type: courier, deduplication: yes }
faults:
  - { crash: texter, at: 4s, for: 200ms }
checks:
  effects: exactly once
expect: { violated: [effects (sms)] }

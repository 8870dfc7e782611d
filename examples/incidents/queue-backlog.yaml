# Urgent jobs wait behind a batch
# Source: David Yanacek, Avoiding insurmountable queue backlogs, https://aws.amazon.com/builders-library/avoiding-insurmountable-queue-backlogs/
# Fix: -p jobs.priorities=yes
#
# Every request is accepted at once, so availability looks perfect while password resets wait for a newsletter.
question: A batch job floods the shared queue. How long do urgent jobs wait?
duration: 40s
components:
  resets: { type: clients, rate: 10/s, priority: critical, until: 35s, calls: jobs }
  newsletter: { type: clients, rate: [0/s, 300/s from 8s, 0/s from 10s], priority: low, calls: jobs }
  jobs: { type: queue, deduplication: yes, priorities: no | yes }
  mailers: { type: workers, queue: jobs, instances: 2, service time: exponential 50ms }
checks:
  availability: 99%
  queue delay: p99 < 1s for resets
  messages: never lost
expect: { violated: [queue delay (resets)] }

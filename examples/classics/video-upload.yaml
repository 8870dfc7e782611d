# Video upload
# Fix: -p jobs.visibility-timeout=2m
#
# Transcoding outlasts the visibility timeout, so the queue gives the same video to another worker.
question: Is each uploaded video transcoded and announced once?
duration: 5m
components:
  creators: { type: clients, rate: 10/min, reads: 0%, until: 3m, calls: api }
  api: { type: server, calls: [originals, jobs] }
  originals: { type: kv store, deduplication: yes }
  jobs: { type: queue, deduplication: yes, visibility timeout: 30s | 2m }
  transcoders:
    { type: workers, queue: jobs, instances: 16, service time: between 20s and 50s, calls: [renditions, email] }
  renditions: { type: kv store, deduplication: yes }
  email: { type: courier, deduplication: no }
checks:
  effects: exactly once
expect: { violated: [effects] }

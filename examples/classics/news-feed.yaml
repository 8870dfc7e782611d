# News feed
# Fix: -p stars.endpoint=post-without-fan-out
#
# Fan-out on write copies each post to every follower's timeline, so a celebrity's post delays all others. Let readers fetch those posts instead.
question: Do posts reach the followers within a second while celebrities post?
duration: 15s
components:
  people: { type: clients, rate: 10/s, reads: 0%, endpoint: post, calls: api }
  stars:
    { type: clients, users: 1, think time: 3s, reads: 0%, endpoint: post-to-many | post-without-fan-out, calls: api }
  readers: { type: clients, rate: 30/s, endpoint: feed, calls: api }
  api:
    type: server
    endpoints:
      post: { calls: [posts, fan-out] }
      post-to-many: { calls: [posts, { fan-out: { times: 100, parallel: yes } }] } # one job for each batch of followers
      post-without-fan-out: { calls: posts }
      feed: { calls: [timelines, posts] }
  posts: { type: sql database, deduplication: yes }
  fan-out: { type: queue, deduplication: yes }
  writers: { type: workers, queue: fan-out, service time: 20ms, calls: timelines }
  timelines: { type: kv store, deduplication: yes, shards: 2 }
checks:
  queue delay: p95 < 1s for people
expect: { violated: [queue delay (people)] }

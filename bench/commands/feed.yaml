question: Do posts reach the followers' feeds in time?
components:
  users: { type: clients, rate: 80/s, reads: 90%, keys: 100000, calls: lb }
  lb: { type: load balancer, instances: 2, calls: web }
  web: { type: server, instances: 3, calls: { posts: { for: writes }, feed: { for: reads } } }
  posts: { type: server, instances: 2, calls: [postdb, fanout] }
  postdb: { type: sql database, replicas: 1 }
  fanout: { type: queue }
  fanners:
    {
      type: workers,
      instances: 3,
      concurrency: 4,
      queue: fanout,
      calls: { graph: { for: reads }, timelines: { times: 10, parallel: yes } },
    }
  graph: { type: kv store }
  timelines: { type: kv store, shards: 2 }
  feed: { type: server, instances: 2, calls: [timelines, { postdb: { cache: postcache } }] }
  postcache: { type: cache, ttl: 1h }
checks: { p99: 200ms, availability: 99.9%, messages: never lost, queue delay: p99 < 5s }

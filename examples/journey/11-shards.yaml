question: The database is split into two shards.
  At what load is that necessary?
duration: 8s

components:
  visitors:
    type: clients
    rate: 200/s | 2000/s
    reads: 90%
    keys: 500
    calls: { edges: { retries: 1 } }

  edges:
    type: cdn
    instances: 2
    ttl: 1s
    calls: balancer

  balancer:
    type: load balancer
    instances: 2
    zones: [east, west]
    health check: every 200ms
    mtbf: 999h
    calls: web

  web:
    type: server
    instances: 2
    zones: [east, west]
    cores: 2
    service time: exponential 2ms
    mtbf: 99h
    calls:
      sessions:
      database: { cache: cache }
      letters: { for: writes }

  sessions:
    type: kv store
    replicas: 1, async
    zones: [east, west]
    service time: 200us
    mtbf: 199h

  cache:
    type: cache
    zones: east
    ttl: 1s
    mtbf: 99h

  database:
    type: kv store
    shards: 2
    replicas: 1, async
    zones: [east, west]
    cores: 2
    service time: exponential 3ms
    mtbf: 199h

  letters:
    type: queue
    zones: east
    mtbf: 199h

  clerks:
    type: workers
    instances: 2
    zones: [east, west]
    concurrency: 10
    queue: letters
    mtbf: 99h
    calls: mail

  mail: # a slow third-party service
    type: server
    cores: 100
    cost: 0
    service time: exponential 30ms

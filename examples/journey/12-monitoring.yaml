question: Monitoring detects failed servers and replaces them automatically.
  How much does faster repair improve availability?
duration: 8s
network: { between regions: 5ms }

components:
  visitors:
    type: clients
    rate: 200/s | 2000/s
    reads: 90%
    keys: 500
    calls: { geodns: { retries: 1 } }

  geodns: # sends visitors to a healthy data centre whose data is current
    type: dns
    instances: 2
    cost: 0
    ttl: 500ms
    resolvers: 10
    health check: { every: 200ms, timeout: 400ms, failure threshold: 2, deep: yes }
    fail back: { max lag: 500ms }
    calls: [east edge, west edge]

  east edge: &edge
    type: cdn
    region: east
    ttl: 1s
    calls: east balancer

  west edge: { <<: *edge, region: west, calls: west balancer }

  east balancer: &balancer
    type: load balancer
    timeout: 1s
    region: east
    health check: every 200ms
    mtbf: 999h
    calls: web

  west balancer: { <<: *balancer, region: west }

  web:
    type: server
    instances: 2
    regions: [east, west]
    cores: 2
    service time: exponential 2ms
    mtbf: 99h
    calls:
      sessions:
      database: { cache: cache }
      letters: { for: writes }

  sessions:
    type: kv store
    deduplication: yes
    replicas: 1, async
    failover: 500ms # fits in this short run; real ones take 10 to 30 s
    regions: [east, west]
    read from: nearest
    service time: 200us
    mtbf: 199h

  cache:
    type: cache
    region: east
    ttl: 1s
    mtbf: 99h

  database:
    type: kv store
    deduplication: yes
    shards: 2
    replicas: 1, async
    failover: 500ms # fits in this short run; real ones take 10 to 30 s
    regions: [east, west]
    read from: nearest
    cores: 2
    service time: exponential 3ms
    mtbf: 199h

  letters:
    type: queue
    deduplication: yes
    region: east
    mtbf: 199h

  clerks:
    type: workers
    instances: 2
    regions: [east, west]
    concurrency: 10
    queue: letters
    mtbf: 99h
    calls: mail

  watch: # probes the site as a visitor does, so it misses failures that redundancy hides
    type: monitor
    probe interval: 250ms
    calls: [east edge, west edge]

  health checks: # probes each server and replaces the failed ones
    type: monitor
    probe interval: 250ms
    repair time: 6m
    calls: [east balancer, west balancer, web, sessions, database, letters]

  mail: # a slow third-party service
    type: server
    cores: 100
    cost: 0
    service time: exponential 30ms

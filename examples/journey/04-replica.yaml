question: The database gets a replica.
  Does it take over when the primary fails?
duration: 8s

components:
  visitors:
    type: clients
    rate: 200/s | 2000/s
    reads: 90%
    keys: 500
    calls: { balancer: { retries: 1 } }

  balancer:
    type: load balancer
    timeout: 1s
    health check: every 200ms
    mtbf: 999h
    calls: web

  web:
    type: server
    instances: 2
    sessions: in memory
    cores: 2
    service time: exponential 2ms
    mtbf: 99h
    calls:
      database:
      mail: { for: writes }

  database:
    type: kv store
    deduplication: yes
    replicas: 1, async
    failover: 500ms # fits in this short run; real ones take 10 to 30 s
    cores: 2
    service time: exponential 3ms
    mtbf: 199h

  mail: # a slow third-party service
    type: server
    cores: 100
    cost: 0
    service time: exponential 30ms

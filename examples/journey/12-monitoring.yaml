question: Somebody watches the site, and machines are replaced by themselves.
  How much of an hour’s repair was waiting?
run: 8s

parts:
  visitors:
    is: clients
    rate: 200/s | 2000/s
    reads: 90%
    keys: 500
    calls: { edges: { retries: 1 } }

  edges:
    is: cdn
    copies: 2
    expires: 1s
    calls: balancer

  balancer:
    is: balancer
    copies: 2
    zones: [east, west]
    probes: every 200ms
    fails: every 999h
    calls: web

  web:
    is: server
    copies: 2
    zones: [east, west]
    cores: 2
    work: exponential 2ms
    fails: every 99h
    calls:
      sessions:
      database: { cached in: cache }
      letters: { for: writes }

  sessions:
    is: store
    replicas: 1, async
    zones: [east, west]
    work: 200us
    fails: every 199h

  cache:
    is: cache
    zones: east
    expires: 1s
    fails: every 99h

  database:
    is: store
    shards: 2
    replicas: 1, async
    zones: [east, west]
    cores: 2
    work: exponential 3ms
    fails: every 199h

  letters:
    is: queue
    zones: east
    fails: every 199h

  clerks:
    is: workers
    copies: 2
    zones: [east, west]
    at once: 10
    takes from: letters
    fails: every 99h
    calls: mail

  watch: # sees what visitors see, so it misses failures that redundancy hides
    is: monitor
    probes: every 250ms
    calls: edges

  health checks: # probes each machine, and has failed ones replaced
    is: monitor
    probes: every 250ms
    repairs: within 6m
    calls: [balancer, web, sessions, database, letters]

  mail: # a provider’s, and slow
    is: server
    cores: 100
    costs: 0
    work: exponential 30ms

question: The database moves to its own server.
  Does availability improve?
duration: 8s

components:
  visitors:
    type: clients
    rate: 200/s | 2000/s
    reads: 90%
    keys: 500
    calls: { web: { retries: 1 } }

  web:
    type: server
    cores: 2
    service time: exponential 2ms
    mtbf: 99h
    calls:
      database:
      mail: { for: writes }

  database:
    type: kv store
    deduplication: yes
    cores: 2
    service time: exponential 3ms
    mtbf: 199h

  mail: # a slow third-party service
    type: server
    cores: 100
    cost: 0
    service time: exponential 30ms

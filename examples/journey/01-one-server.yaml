question: The whole site runs on one server.
  What happens when that server fails?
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
    service time: exponential 5ms
    mtbf: 99h
    calls:
      mail: { for: writes }

  mail: # a slow third-party service
    type: server
    cores: 100
    cost: 0
    service time: exponential 30ms

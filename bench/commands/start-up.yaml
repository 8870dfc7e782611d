question: Does it start?
duration: 3s
components:
  users: { type: clients, rate: 5/s, calls: api }
  api: { type: server, service time: 1ms }

question: Does the shop survive a crash of its database?
duration: 12s
components:
  users: { type: clients, rate: 10/s, calls: api }
  api: { type: server, instances: 2, calls: db }
  db: { type: postgres }
faults: [{ crash: db, at: 4s, for: 1s }]
checks: { availability: 99%, recovery: within 5s }

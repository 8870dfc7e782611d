# The design that YAML fragments in the guides extend.
question: Does a fragment load?
duration: 20s
components:
  users: { type: clients, rate: 10/s, calls: api }
  batch: { type: clients, rate: 1/s, calls: api }
  api: { type: server, instances: 2, zones: [east, west], calls: [db, orders, invoices], endpoints: { search: {} } }
  db: { type: postgres }
  orders: { type: postgres }
  invoices: { type: postgres }

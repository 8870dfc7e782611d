duration: 4s
uses: { inventory: ./inventory.mjs }
components:
  users: { type: clients, rate: 20/s, calls: stock }
  stock: { type: inventory, with: { errorRate: 0.2, checks: [components] } }
checks:
  availability: 99%

# Dynamo-style key-value store
# Fix: -p carts.read-quorum=2
#
# With R + W ≤ N, a read can ask only the replica that the last write has not reached.
question: Does a read return the last write with N = 3, W = 2 and R = 1?
duration: 10s
components:
  shoppers: { type: clients, rate: 50/s, reads: 70%, keys: 20, calls: api }
  api: { type: server, calls: { carts: { timeout: 1s } } }
  carts:
    type: quorum store
    instances: 5
    replication factor: 3
    write quorum: 2
    read quorum: 1 | 2
    timeout: 100ms
faults:
  - { partition: [[carts.1], [carts.2, carts.3, carts.4, carts.5]], at: 3s, for: 3s }
checks:
  reads: never stale
  writes: never lost
  convergence: within 3s
expect: { violated: [reads] }

# Liveness probes restart healthy instances
# Source: Henning Jacobs, Liveness Probes are Dangerous, https://srcco.de/posts/kubernetes-liveness-probes-are-dangerous.html
# Fix: -p api.liveness-probe.through=none
#
# The probe queries the database, so a short database outage kills every instance. They then wait, start and warm up.
question: The database pauses for eight seconds. How long is the outage?
duration: 50s
components:
  users: { type: clients, rate: 60/s, calls: lb }
  lb: { type: load balancer, timeout: 1s, calls: api }
  api:
    type: server
    instances: 3
    service time: 10ms
    startup time: 12s
    warm up: 3x for 10s
    liveness probe: { every: 2s, initial delay: 15s, through: db | none }
    calls: { db: { timeout: 500ms } }
  db: { type: sql database }
faults:
  - { pause: db, at: 8s, for: 8s }
checks:
  recovery: within 5s
expect: { violated: [recovery] }

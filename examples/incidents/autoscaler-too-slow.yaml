# Relying on the autoscaler during a zone outage
# Source: Becky Weiss and Mike Furr, Static stability using Availability Zones, https://aws.amazon.com/builders-library/static-stability-using-availability-zones/
# Fix: -p api.autoscale.min=6
#
# Two instances cannot carry the load of three, and new ones take an evaluation plus a start-up to arrive.
question: One of three zones fails. Does autoscaling replace it in time?
duration: 70s
components:
  users: { type: clients, rate: 90/s, zones: [edge], calls: lb }
  lb: { type: load balancer, zones: [edge], timeout: 1s, health check: 500ms, calls: api }
  api:
    type: server
    zones: [a, b, c]
    service time: 25ms
    max queue: 10
    startup time: 20s
    autoscale: { min: 3 | 6, max: 9, cpu: 75% }
faults:
  - { zone outage: a, at: 17s }
checks:
  availability: 99%
expect: { violated: [availability] }

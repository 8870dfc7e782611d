/** The starter YAML design: a load-balanced web tier that survives the crash of one instance. */

export const STARTER_DESIGN = `# Run it with \`orrery run\`. Then set \`instances: 1\` and run it again to see a check fail.
question: Does the shop stay fast when a web server crashes?
duration: 20s # virtual time; the run itself takes about a second

components:
  users:
    type: clients
    rate: 100/s
    calls: { lb: { timeout: 500ms, retries: 2 } }
  lb: { type: load balancer, health check: every 200ms, calls: web }
  web:
    type: server
    instances: 3
    service time: exponential 5ms # CPU time per request
    calls: db
  db: { type: kv store, service time: 2ms }

faults: # injected in every run; \`orrery search\` generates random ones
  - { crash: web.1, at: 5s, for: 5s }

checks: # the run fails if one of these is violated
  latency: p99 <= 250ms
`;

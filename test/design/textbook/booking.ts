/** A design in which buyers compete for a few seats. */
export const booking = (
  store,
  calls,
  { faults = '', more = '', checks = 'updates: never lost', rate = 40, duration = '3s' } = {},
) => `
duration: ${duration}
components:
  buyers: { type: clients, rate: ${rate}/s, reads: 10%, keys: 2, calls: { api: { timeout: 3s, retries: 1 } } }
  api: { type: server, instances: 2, calls: ${calls} }
  db: { type: ${store}, service time: 8ms, cores: 4 }
  ${more}
faults: [${faults}]
checks: { ${checks} }`;

export const updating = (options) => `{ db: { update: ${options} } }`;

export const STORES = [
  'sql database',
  'sql database, shards: 2, replicas: "1, sync"',
  'kv store',
  'kv store, engine: lsm',
  'kv store, replicas: "2, sync", read from: replicas',
  'raft store',
];

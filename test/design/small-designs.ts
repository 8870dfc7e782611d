/** Small valid designs that together contain every component type, and helpers to read them. */
import { expect } from '@jest/globals';
import type { Scenario } from '../../sim/index.ts';
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';

export const SMALL_DESIGNS: Readonly<Record<string, string>> = {
  clusters: `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, reads: 50%, calls: api }
  api: { type: server, calls: [ring, group] }
  ring: { type: quorum store, replication factor: 1 }
  group: { type: raft store }
`,
  site: `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, reads: 50%, calls: { edge: { retries: 1 } } }
  edge: { type: cdn, calls: gate }
  gate: { type: rate limiter, rate: 100/s, calls: front }
  front: { type: load balancer, calls: api }
  api: { type: server, instances: 2, zones: [east, west], calls: { db: { cache: hot, retries: 1 } } }
  hot: { type: cache }
  db: { type: kv store, replicas: "1, async" }
  watch: { type: monitor, calls: front }
  next: { type: release, target: api, at: 1500ms }
faults:
  - { slow: db, by: 2x, at: 1s, for: 500ms }
  - { crash: api.1, at: 1200ms, for: 200ms }
  - { partition: [[api.2], [db]], at: 2s, for: 100ms }
checks: { latency: 50% within 1s, writes: never lost }
network: { latency: 1ms }
`,
  regions: `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, calls: name }
  name: { type: dns, ttl: 1s, resolvers: 2, calls: [east, west] }
  east: { type: server }
  west: { type: server }
faults: [{ crash: east, at: 2s, for: 200ms }]
`,
  jobs: `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, calls: jobs }
  jobs: { type: queue }
  crew: { type: workers, queue: jobs, lock: page, calls: [locks, files, cards, post, shelf] }
  locks: { type: lock service }
  files: { type: kv store }
  cards: { type: payment service }
  post: { type: courier }
  shelf: { type: warehouse, stock: 100 }
faults: [{ traffic spike: users, by: 2x, at: 1s, for: 500ms }]
checks: { messages: never lost, payments: charged once }
`,
  outbox: `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, calls: shop }
  shop: { type: outbox service, calls: orders }
  orders: { type: sql database }
  mover: { type: outbox relay, calls: [orders, events] }
  events: { type: queue }
  billing: { type: workers, queue: events, inbox: yes, calls: bills }
  bills: { type: sql database }
  lister: { type: paginator, source: orders }
faults: [{ loss: mover -> events, probability: 5%, at: 1s, for: 1s }]
checks: { effects: exactly once }
`,
  events: `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, calls: journal }
  journal: { type: event store }
  view: { type: projection, source: journal }
  billing: { type: event handler, source: journal, calls: [hooks, books] }
  hooks: { type: webhook sender, calls: partner }
  partner: { type: webhook receiver }
  books: { type: card ledger, calls: bank }
  bank: { type: card provider }
faults: [{ crash loop: partner, every: 500ms, down: 100ms, at: 1s, for: 1s }]
`,
  streams: `question: x
duration: 3s
components:
  users: { type: clients, rate: 10/s, calls: clicks }
  clicks: { type: stream }
  counts: { type: window aggregator, source: clicks, size: 500ms }
  buyers: { type: clients, rate: 10/s, calls: orders }
  orders: { type: partitioned log }
  biller: { type: log processor, source: orders }
checks: { windows: exactly once }
`,
};

export function designIn(source: string): Design {
  const { design, problems } = parseDesign(source, 'design');
  expect(problems).toEqual([]);
  // Designs reach worker threads and HTML reports as JSON.
  return JSON.parse(JSON.stringify(design)) as Design;
}

export const scenarioIn = (source: string): Scenario => scenarioOf(designIn(source));

/** `line:column path` of each problem. */
export const problemPlaces = (source: string): readonly string[] =>
  parseDesign(source, 'design').problems.map(({ line, column, path }) => `${line}:${column} ${path}`.trim());

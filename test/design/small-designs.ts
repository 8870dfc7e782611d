/** Small valid designs that together contain every component type, and helpers to read them. */
import { expect } from '@jest/globals';
import type { Scenario } from '../../sim/index.ts';
import { parseDesign, scenarioOf, type Design } from '../../design/index.ts';

export const SMALL_DESIGNS: Readonly<Record<string, string>> = {
  clusters: `question: x
run: 3s
parts:
  users: { is: clients, rate: 10/s, reads: 50%, calls: api }
  api: { is: server, calls: [ring, group] }
  ring: { is: leaderless kv store, replication factor: 1 }
  group: { is: consensus kv store }
`,
  site: `question: x
run: 3s
parts:
  users: { is: clients, rate: 10/s, reads: 50%, calls: { edge: { retries: 1 } } }
  edge: { is: cdn, calls: gate }
  gate: { is: limiter, lets in: 100/s, calls: front }
  front: { is: balancer, calls: api }
  api: { is: server, copies: 2, zones: [east, west], calls: { db: { cached in: hot, retries: 1 } } }
  hot: { is: cache }
  db: { is: store, replicas: "1, async" }
  watch: { is: monitor, calls: front }
  next: { is: release, of: api, at: 1500ms }
faults:
  - { slow: db, by: 2x, at: 1s, for: 500ms }
  - { crash: api.1, at: 1200ms, for: 200ms }
  - { partition: [[api.2], [db]], at: 2s, for: 100ms }
promises: { latency: 50% within 1s, writes: never lost }
network: { latency: 1ms }
`,
  regions: `question: x
run: 3s
parts:
  users: { is: clients, rate: 10/s, calls: name }
  name: { is: dns, ttl: 1s, resolvers: 2, calls: [east, west] }
  east: { is: server }
  west: { is: server }
faults: [{ crash: east, at: 2s, for: 200ms }]
`,
  jobs: `question: x
run: 3s
parts:
  users: { is: clients, rate: 10/s, calls: jobs }
  jobs: { is: queue }
  crew: { is: workers, takes from: jobs, locks: page, calls: [locks, files, cards, post, shelf] }
  locks: { is: lock service }
  files: { is: store }
  cards: { is: payments }
  post: { is: courier }
  shelf: { is: warehouse, stock: 100 }
faults: [{ traffic spike: users, by: 2x, at: 1s, for: 500ms }]
promises: { messages: never lost, payments: charged once }
`,
  outbox: `question: x
run: 3s
parts:
  users: { is: clients, rate: 10/s, calls: shop }
  shop: { is: outbox service, calls: orders }
  orders: { is: database }
  mover: { is: relay, calls: [orders, events] }
  events: { is: queue }
  billing: { is: workers, takes from: events, inbox: yes, calls: bills }
  bills: { is: database }
  lister: { is: page reader, lists: orders }
faults: [{ loss: mover -> events, probability: 5%, at: 1s, for: 1s }]
promises: { effects: once each }
`,
  events: `question: x
run: 3s
parts:
  users: { is: clients, rate: 10/s, calls: journal }
  journal: { is: event store }
  view: { is: projection, follows: journal }
  billing: { is: reactor, follows: journal, calls: [hooks, books] }
  hooks: { is: webhooks, calls: partner }
  partner: { is: endpoint }
  books: { is: card ledger, calls: bank }
  bank: { is: card provider }
faults: [{ crash loop: partner, every: 500ms, down: 100ms, at: 1s, for: 1s }]
`,
  streams: `question: x
run: 3s
parts:
  users: { is: clients, rate: 10/s, calls: clicks }
  clicks: { is: stream }
  counts: { is: windows, follows: clicks, size: 500ms }
  buyers: { is: clients, rate: 10/s, calls: orders }
  orders: { is: log }
  biller: { is: processor, follows: orders }
promises: { windows: each event once }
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

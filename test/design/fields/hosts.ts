/** For each component type, a small system in which a component of that type has work to do. */
import { draft, merged, type Draft } from './drafts.ts';

const CLIENTS = 'type: clients, rate: 40/s, reads: 50%, keys: 5';
export const usersOf = (name: string) => `users: { ${CLIENTS}, calls: { ${name}: {} } }`;

const BACKEND = '$-next: { type: server, instances: 3, service time: 10ms }';
const forwarding = (fields: string) => `$: { ${fields}, calls: { $-next: {} } }, ${BACKEND}`;
const consuming = (type: string, fields: string) =>
  `$: { ${fields}, source: $-source }, $-source: { type: ${type} }, ${usersOf('$-source')}`;

/** `$` stands for the name of the component. A type without an entry needs no fields and no other components. */
const HOSTS: Readonly<Record<string, string>> = {
  cache: '$: { type: cache, service time: 10ms }',
  'card ledger': '$: { type: card ledger, calls: { $-next: {} } }, $-next: { type: card provider }',
  'card provider': `$: { type: card provider }, $-source: { type: card ledger, calls: $ }, ${usersOf('$-source')}`,
  cdn: forwarding('type: cdn'),
  clients: `${forwarding(CLIENTS)}, users: null`,
  custom: '$: { type: custom }, uses: { custom: ./custom.ts }',
  dns: forwarding('type: dns, ttl: 200ms, resolvers: 4'),
  'event handler': consuming('event store', 'type: event handler'),
  'kv store': '$: { type: kv store, service time: 10ms }',
  'load balancer': forwarding('type: load balancer'),
  'log processor': consuming('partitioned log', 'type: log processor'),
  monitor: `${forwarding('type: monitor, probe interval: 100ms')}, users: null`,
  'outbox relay': `$: { type: outbox relay, calls: { $-db: {}, $-queue: {} } }, $-db: { type: sql database }, $-queue: { type: queue },
    $-source: { type: outbox service, calls: $-db }, ${usersOf('$-source')}`,
  'outbox service': `$: { type: outbox service, publish: after commit, calls: { $-db: {}, $-queue: {} } },
    $-db: { type: sql database }, $-queue: { type: queue }`,
  paginator: consuming('sql database', 'type: paginator, page size: 2'),
  projection: `$: { type: projection, source: $-source }, $-source: { type: event store }, writers: { ${CLIENTS}, calls: $-source }`,
  queue: '$: { type: queue, service time: 2ms }, $-workers: { type: workers, queue: $ }',
  'rate limiter': forwarding('type: rate limiter, rate: 100/s'),
  release: `$: { type: release, target: $-next, at: 1s, startup time: 100ms }, ${BACKEND}, ${usersOf('$-next')}`,
  server: '$: { type: server, service time: 10ms }',
  stream: '$: { type: stream }, $-counts: { type: window aggregator, source: $, size: 200ms }',
  warehouse: '$: { type: warehouse, stock: 1000 }',
  'webhook sender': forwarding('type: webhook sender'),
  'window aggregator': consuming('stream', 'type: window aggregator, size: 200ms'),
  workers: `$: { type: workers, queue: $-source, concurrency: 4 }, $-source: { type: queue }, ${usersOf('$-source')}`,
};

export const hostOf = (type: string, name: string): Draft =>
  merged(
    draft(HOSTS[type]?.includes('users:') ? '' : usersOf(name)),
    draft((HOSTS[type] ?? `$: { type: ${type} }`).replaceAll('$', name)),
  );

export interface Caller {
  readonly name: string;
  readonly type: string;
  /** Entries that are added to the host. The caller is named `it`, and the callee `to`. */
  readonly given?: string;
  /** The keys between the component and its `calls`. */
  readonly within?: readonly string[];
  /** The types that it calls. By default, all are tried. */
  readonly callees?: readonly string[];
}

/** The callers whose calls are built in another way than those of their plain type. */
export const SPECIAL_CALLERS: readonly Caller[] = [
  { name: 'endpoint', type: 'server', given: 'users: { endpoint: home }', within: ['endpoints', 'home'] },
  {
    name: 'fallback',
    type: 'server',
    given: 'it: { calls: { broken: { fallback: to } } }, broken: { type: server, error rate: 100% }',
    callees: ['server', 'kv store'],
  },
  { name: 'log processor with threads', type: 'log processor', given: 'it: { concurrency: 3 }', callees: ['server'] },
  { name: 'workers with an inbox', type: 'workers', given: 'it: { inbox: yes }', callees: ['sql database'] },
  {
    name: 'workers with a lock',
    type: 'workers',
    given: 'it: { lock: page, calls: { files: {} } }, files: { type: kv store }',
    callees: ['lock service'],
  },
];

/**
 * A fast-check generator of valid, correct and lightly loaded YAML designs with every component type.
 *
 * A design is a list of independent subsystems. A subsystem is built from its backends to its clients, and each caller picks among the
 * components before it, so stores and queues are shared at random. The builder keeps its own record of where writes go, as an oracle
 * for the checks that must hold.
 */
import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { Builder, type Callee } from './design-builder.ts';
import { CALL_SETTINGS, CONSUMER_SETTINGS, type Fields } from './harmless-settings.ts';

/** Maps the generated name of a component to the name that the design uses. */
export type Rename = (name: string) => string;

export interface Subsystem {
  readonly components: Record<string, Fields>;
  readonly actions: readonly Fields[];
  /** The checks for which this subsystem generates requests. */
  readonly checks: ReadonlySet<string>;
  /** False if a cache, a queue or a split route can make its reads stale, so that `reads: never stale` does not apply. */
  readonly isLinearizable: boolean;
}

const CHOICES = 400;
const CHECK_TARGETS: Record<string, string> = {
  latency: '99% within 900ms',
  p95: '< 900ms',
  availability: '100%',
  'error rate': '< 0.1%',
  'replication lag': '< 900ms',
  'queue delay': '90% within 900ms',
  writes: 'never lost',
  reads: 'never stale',
  messages: 'never lost',
  payments: 'charged once',
  effects: 'exactly once',
  windows: 'exactly once',
  pages: 'each row once',
  locks: 'mutual exclusion',
};

const ASYNC_CHECKS = (callee: Callee): readonly string[] =>
  callee.checks.filter((check) => !['writes', 'pages'].includes(check));

const databaseOf = (b: Builder): string =>
  b.add('sql database', {
    isolation: b.pick('read committed', 'repeatable read'),
    ...b.pick(
      {},
      {},
      { replicas: '1, sync' },
      { replicas: '1, sync', 'replica timeout': '500ms', 'request timeout': '2s' },
      { replicas: '1, semi-sync', 'semi sync timeout': '10s', 'wait point': 'after sync' },
      { replicas: '1, sync', strict: 'yes' },
      { replicas: '2, sync', 'failover policy': 'majority' },
    ),
  });

function queueOf(b: Builder): Callee {
  const kind = b.pick('plain', 'calls', 'inbox', 'competing');
  const target = kind === 'calls' || kind === 'competing' ? b.later() : undefined;
  const name = b.add('queue', b.serviceTime());
  const workers = {
    queue: name,
    instances: b.pick(1, 2),
    concurrency: 4,
    ...b.serviceTime(),
    ...b.mix(CONSUMER_SETTINGS),
  };
  if (kind === 'inbox') b.add('workers', { ...workers, inbox: 'yes', calls: databaseOf(b) });
  else b.add('workers', { ...workers, ...(target === undefined ? {} : { calls: target.name }) });
  if (kind === 'competing') b.add('workers', { ...workers, calls: target?.name });
  const downstream = kind === 'inbox' ? ['effects'] : target === undefined ? [] : ASYNC_CHECKS(target);
  return { name, checks: ['messages', 'queue delay', ...downstream], stores: target?.stores === true };
}

const replicasOf = (b: Builder): Fields => ({
  replicas: 2,
  'replication lag': '20ms',
  ...b.pick({}, { 'apply time': '1ms' }, { region: ['east', 'west'], failover: '2s' }),
  ...b.pick({}, { 'read from': b.pick('replicas', 'any', 'nearest'), 'primary after write': '10ms' }),
});

function replicated(b: Builder, name: string, layout: Fields): Pick<Callee, 'checks' | 'isReplicated'> {
  if (!('replication lag' in layout)) return { checks: ['writes'] };
  if ('read from' in layout) b.isLinearizable = false;
  return { checks: ['writes', 'replication lag'], isReplicated: true };
}

/** Some jobs fail and are tried again. Those that always fail go to a dead-letter queue, which has its own workers. */
function queueWithFailures(b: Builder): Callee {
  const dead = b.add('queue');
  b.add('workers', { queue: dead });
  const name = b.add('queue', { 'visibility timeout': '100ms', 'max attempts': 2, 'dead letter queue': dead });
  b.add('workers', { queue: name, concurrency: 4, 'error rate': '10%', 'poison messages': '30%' });
  return { name, checks: ['messages', 'queue delay'] };
}

const BACKENDS: readonly ((b: Builder) => Callee)[] = [
  (b) => {
    const layout = b.pick<Fields>(
      {},
      { replicas: '1, sync' },
      { replicas: '2, sync', strict: 'yes' },
      { shards: 2 },
      { shards: 2, sharding: 'range' },
      { replicas: '2, sync', 'failover policy': 'majority' },
      { engine: 'lsm' },
      { engine: 'btree' },
      { replicas: '1, sync', 'replica timeout': '500ms', 'request timeout': '2s' },
      replicasOf(b),
    );
    const name = b.add('kv store', { ...b.serviceTime(), ...layout });
    return { name, ...replicated(b, name, layout), isRegister: true, stores: true, isSharded: 'shards' in layout };
  },
  (b) => {
    const name = databaseOf(b);
    const isListed = b.pick(false, true);
    if (isListed) b.add('paginator', { source: name });
    return { name, checks: ['writes', ...(isListed ? ['pages'] : [])], isRegister: true, stores: true };
  },
  (b) => {
    const layout = replicasOf(b);
    const name = b.add('sql database', { ...b.serviceTime(), ...layout });
    return { name, ...replicated(b, name, layout), isRegister: true, stores: true };
  },
  (b) => ({ name: b.add('raft store', b.serviceTime()), checks: ['writes'], isRegister: true, stores: true }),
  (b) => ({ name: b.add('quorum store', b.serviceTime()), checks: ['writes'], stores: true }),
  queueOf,
  queueWithFailures,
  (b) => ({ name: b.add('payment service', { 'idempotency keys': 'durable' }), checks: ['payments'] }),
  (b) => ({ name: b.add('courier', { ...b.serviceTime(), deduplication: 'yes' }), checks: ['effects'] }),
  (b) => ({
    name: b.add('webhook receiver', { ...b.serviceTime(), ack: b.pick('after storing', 'immediately') }),
    checks: ['effects'],
  }),
  (b) => ({ name: b.add('warehouse', { stock: 100_000 }), checks: [] }),
  (b) => ({ name: b.add('card ledger', { calls: b.add('card provider') }), checks: [] }),
  (b) => {
    const queue = queueOf(b);
    const calls = [databaseOf(b), queue.name];
    const publish = b.pick('outbox', 'after commit');
    if (publish === 'outbox') b.add('outbox relay', { calls, mode: b.pick('polling', 'cdc') });
    return { ...queue, stores: true, name: b.add('outbox service', { calls, publish, instances: b.pick(1, 2) }) };
  },
  (b) => {
    const target = b.later();
    const name = b.add('webhook sender', { calls: target.name });
    return { name, checks: ASYNC_CHECKS(target), stores: target.stores === true };
  },
  (b) => {
    const target = b.later();
    const name = b.add('event store', { 'sequence numbers': b.pick('at insert', 'at commit') });
    b.add('event handler', { source: name, calls: target.name, emits: 'done', checkpoint: b.pick('after', 'before') });
    b.add('event handler', { source: name, 'event type': 'done', calls: b.add('courier') });
    if (b.pick(false, true)) {
      b.add('clients', { rate: '8/s', calls: b.add('projection', { source: name }) });
      b.isLinearizable = false;
    }
    return { name, checks: ['effects', ...ASYNC_CHECKS(target)], stores: true };
  },
  (b) => {
    const name = b.add('stream');
    const shape = b.pick<Fields>(
      { size: '500ms' },
      { size: '1s', slide: 'every 500ms' },
      { size: '100ms', sessions: 'yes' },
    );
    b.add('window aggregator', {
      source: name,
      ...shape,
      emit: b.pick('on checkpoint', 'immediately'),
      instances: b.pick(1, 2),
    });
    return { name, checks: ['windows'] };
  },
  (b) => {
    const name = b.add('partitioned log', { partitions: b.pick(1, 3) });
    b.add('log processor', {
      source: name,
      commit: b.pick('transactional', 'before', 'after'),
      instances: b.pick(1, 2),
    });
    return { name, checks: ['effects'] };
  },
];

const FRONTS: readonly ((b: Builder) => unknown)[] = [
  (b) => b.server([b.callee(() => true)]),
  (b) => b.server([...new Set([b.callee(() => true), b.callee(() => true), b.callee(() => true)])]),
  (b) => {
    const backend = b.callee(({ isServer }) => isServer === true);
    const policy = b.pick('round robin', 'least connections', 'random');
    b.offer({ ...backend, name: b.add('load balancer', { calls: backend.name, policy, instances: b.pick(1, 2) }) });
  },
  (b) => {
    const backend = b.callee(({ isServer }) => isServer === true);
    const name = b.add('rate limiter', { rate: '5000/s', calls: backend.name });
    b.maybe({ 'set limit': name, to: '3000/s' });
    b.offer({ ...backend, name });
  },
  (b) => {
    const backend = b.callee(({ isServer }) => isServer === true);
    if (backend.stores === true) b.isLinearizable = false;
    b.offer({ ...backend, name: b.add('cdn', { calls: backend.name }) });
  },
];

/** Two regions behind one DNS name share a store. The operator drains one region, or moves the primary. */
function twoRegions(b: Builder): void {
  const store = b.add('kv store', { replicas: 1, region: ['east', 'west'], failover: '2s' });
  const calls = { [store]: { retries: 20, backoff: '50ms' } };
  const [east, west] = ['east', 'west'].map((region) => b.addExactly('server', { region, calls }));
  const name = b.addExactly('dns', {
    calls: [east, west],
    policy: 'weighted',
    weights: { east: '70%', west: '30%' },
    ttl: '1s',
    'health check': '1s',
    'fail back': { 'max lag': '1s' },
  });
  b.actions.push({
    ...b.pick<Fields>({ drain: name, from: 'west', for: '1s' }, { failover: store, to: 'west' }),
    at: '3s',
  });
  b.addExactly('clients', { rate: '10/s', reads: '50%', region: 'east', calls: { [name]: { timeout: '2s' } } });
  b.checks.add('writes');
  b.hasReader = true;
  b.isLinearizable = false;
}

/** Components that the others do not call. */
const EXTRAS: readonly ((b: Builder) => unknown)[] = [
  () => {},
  (b) => b.add('monitor', { calls: b.callee().name }),
  (b) => b.add('workers', { 'service time': '100ms', calls: b.callee(({ checks }) => !checks.includes('pages')).name }),
  (b) => {
    const calls = [b.add('lock service'), b.add('kv store', { fencing: 'yes' })];
    b.add('workers', { instances: 2, lock: 'page', 'service time': '20ms', calls });
    b.checks.add('locks');
  },
  (b) => {
    const server = b.add('server', { instances: 2 });
    b.add('release', {
      target: server,
      at: '2s',
      'startup time': 'after 100ms',
      'rollback on': b.add('monitor', { calls: server }),
    });
  },
  (b) => {
    const calls = b.addExactly('server', { instances: 2, sessions: 'in memory' });
    b.clients({ name: b.add('load balancer', { calls }), checks: [] });
  },
  twoRegions,
];

/** Returns a server that calls `callee` from both of its endpoints, and only from them. */
function withEndpoints(b: Builder, callee: Callee): Callee {
  const endpoints = {
    first: { calls: callee.name, 'rejection rate': '0%' },
    second: { 'service time': '2ms', calls: { ...b.sideCalls(), [callee.name]: b.mix(CALL_SETTINGS) } },
  };
  return { ...callee, name: b.add('server', { endpoints }), isServer: true, endpoints: Object.keys(endpoints) };
}

function subsystemOf(choices: readonly number[], prefix: string): Subsystem {
  const b = new Builder(choices, prefix);
  for (let n = b.pick(1, 2, 3); n > 0; n--) b.offer(b.pick(...BACKENDS)(b));
  for (let n = b.pick(0, 1, 2, 3); n > 0; n--) b.pick(...FRONTS)(b);
  for (let n = b.pick(1, 2, 3); n > 0; n--)
    b.clients(b.pick(false, false, true) ? withEndpoints(b, b.callee()) : b.callee());
  b.pick(...EXTRAS)(b);
  if (b.hasReader) b.checks.add('reads');
  return { components: b.components, actions: b.actions, checks: b.checks, isLinearizable: b.isLinearizable };
}

/** The names of its components start with `prefix`. */
export const subsystems = (prefix: string): fc.Arbitrary<Subsystem> =>
  fc
    .array(fc.noBias(fc.nat(720_719)), { minLength: CHOICES, maxLength: CHOICES })
    .map((choices) => subsystemOf(choices, prefix));

/** The checks that must hold for these subsystems together. */
export function applicableChecks(all: readonly Subsystem[]): readonly string[] {
  const checks = new Set(all.flatMap(({ checks: own }) => [...own]));
  if (!all.every(({ isLinearizable }) => isLinearizable)) checks.delete('reads');
  return [...checks];
}

/** Renames every key and value that is a generated name. */
function renamed(value: unknown, rename: Rename): unknown {
  if (typeof value === 'string') return /^[ab]\d+$/.test(value) ? rename(value) : value;
  if (Array.isArray(value)) return value.map((item) => renamed(item, rename));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map((entry) => renamed(entry, rename) as [string, unknown]));
}

export interface DesignOptions {
  readonly checks?: readonly string[];
  readonly seconds?: number;
  readonly rename?: Rename;
}

export function designText(all: readonly Subsystem[], options: DesignOptions = {}): string {
  const { checks = applicableChecks(all), seconds = 6, rename = (name) => name } = options;
  const entries = all.flatMap(({ components }) => Object.entries(components));
  const design = {
    question: 'Does a generated design keep its guarantees?',
    duration: `${seconds}s`,
    components: renamed(Object.fromEntries(entries), rename),
    actions: renamed(
      all.flatMap(({ actions }) => actions),
      rename,
    ),
    checks: Object.fromEntries(checks.map((check) => [check, CHECK_TARGETS[check]])),
  };
  return stringify(design, { aliasDuplicateObjects: false });
}

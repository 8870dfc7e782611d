/** For each check: the component `target` that it is about, the defects that can break it, and the oracle for the harm. */
import * as oracle from './harm-oracles.ts';
import { ALL_ROUTES, DIRECT_ROUTES, type RouteBuilder } from './route-builder.ts';

export interface Plan {
  /** The value of the check in the design. */
  readonly target: string;
  /** The components that the check can name as its scope. `''` names none. */
  readonly scopes?: readonly string[];
  readonly defects: readonly (() => void)[];
  /** Undefined if the run had nothing to evaluate. */
  isHarmed(recording: ReturnType<typeof oracle.recordRun>, scope: string): boolean | undefined;
}

type Planner = (b: RouteBuilder) => Plan;

const LAGGING = { replicas: '1, async', 'replication lag': '300ms' };
/** Clients that write every key again after the last fault. */
const OVERWRITING = { keys: 2, until: '5s' };
const upstreamDefects = (b: RouteBuilder) => b.buffers.flatMap(({ defects }) => defects);
const anyOf =
  (...planners: Planner[]): Planner =>
  (b) =>
    b.pick(...planners)(b);

/** Sometimes adds a healthy component of the same type, which must neither hide the harm nor be blamed for it. */
function beside(b: RouteBuilder, entry: string, type: string): string {
  return b.pick(
    () => b.server(entry),
    () => b.add('server', { calls: [b.add(type, {}, 'healthy'), entry] }),
    () => (b.add(type, {}, 'unused'), b.server(entry)),
  )();
}

const storedWrites: Planner = (b) => {
  const type = b.pick('kv store', 'kv store', 'sql database', 'sql database', 'event store');
  const replicas = type === 'event store' ? undefined : b.pick(undefined, LAGGING, { replicas: '1, sync' });
  const shards = type === 'kv store' ? b.pick(undefined, 2) : undefined;
  b.add(type, { ...replicas, shards }, 'target');
  const entry =
    shards === undefined && b.pick(true, false, false)
      ? b.server('target', { fallback: b.add(type, {}, 'healthy') })
      : beside(b, 'target', type);
  b.connect(entry, ALL_ROUTES, { reads: '10%', ...b.pick({}, OVERWRITING) });
  const node = shards === undefined ? 'target' : b.pick('target-1', 'target-2');
  const lyingDisk = () => b.faults.push({ 'lost writes': node, at: '2s', for: '1s' }, { restart: node, at: '2900ms' });
  return {
    target: 'never lost',
    defects: replicas
      ? [b.fault({ destroy: `${node}.1` }), b.fault({ isolate: `${node}.1`, for: '1s' })]
      : [b.wipe(node), lyingDisk, b.fault({ restart: node })],
    isHarmed: (run) => oracle.hasLostWrite(run, 'target', replicas === undefined && type !== 'event store'),
  };
};

const committedWrites: Planner = (b) => {
  const replicas = b.pick(undefined, LAGGING);
  const calls = [b.add('sql database', replicas, 'target'), b.queue()];
  b.connect(b.add('outbox service', { calls, publish: 'after commit' }, 'shop'), DIRECT_ROUTES);
  return {
    target: 'never lost',
    defects: [replicas ? b.fault({ destroy: 'target.1' }) : b.wipe('target')],
    isHarmed: (run) =>
      run
        .acknowledgedBy('shop')
        .some(({ operation }) => !oracle.rowsIn(run, 'target').some(([key]) => key.endsWith(operation))),
  };
};

const reads: Planner = (b) => {
  const type = b.pick('kv store', 'sql database', 'projection');
  const writtenAt = type === 'projection' ? b.add('event store') : 'target';
  b.add(type, type === 'projection' ? { source: writtenAt, lag: 0 } : {}, 'target');
  const split = (writer: string, reader: string) =>
    b.add('server', { calls: { [writer]: { for: 'writes' }, [reader]: { for: 'reads' } } });
  const seen = { copies: [], returnsValues: true, isAwaited: true };
  let scopes = ['', 'target'];
  const hide = (callee: string, options = {}) => {
    const how = b.pick('server', 'kv store', 'optional', 'async');
    seen.returnsValues = false;
    // The oracle is only about `target`, and the other store can be stale too.
    if (how === 'kv store') scopes = ['target'];
    if (how === 'server' || how === 'kv store')
      return b.add('server', { calls: { [callee]: options, [b.add(how)]: {} } });
    seen.isAwaited = false;
    return b.server(callee, { ...options, [how]: 'yes' });
  };
  const noted = (name: string) => (_, next: string) => {
    const front = DIRECT_ROUTES[name](b, next);
    if (name === 'optional' || name === 'async') seen.returnsValues = seen.isAwaited = false;
    else if (seen.returnsValues) seen.copies.push(front);
    return front;
  };
  const routes = {
    ...DIRECT_ROUTES,
    ...Object.fromEntries(['optional', 'async', 'cache', 'cdn'].map((name) => [name, noted(name)])),
    queue: (_, next) => split(ALL_ROUTES['queue'](b, next), next),
    hidden: (_, next) => hide(next),
  };
  const store = type === 'projection' ? split(writtenAt, 'target') : beside(b, 'target', type);
  const copyDefects = [];
  const entry = b.pick(
    () => store,
    () => store,
    () => hide(routes[b.pick('cdn', 'queue')](b, store)),
    () => {
      const cache = b.add('cache');
      const front = hide(store, { cache });
      seen.copies.push(cache);
      // The cache misses the invalidations of a writer that bypasses it.
      copyDefects.push(() => b.set(writer, { calls: store })());
      const writer = b.server(front);
      return split(writer, front);
    },
  )();
  b.connect(entry, routes, { reads: '50%', keys: 2, rate: '30/s' });
  return {
    target: 'never stale',
    scopes,
    defects:
      copyDefects.length > 0
        ? copyDefects
        : type === 'projection'
          ? [b.fault({ clog: `${writtenAt} -> target`, for: '500ms' })]
          : [b.set('target', { ...LAGGING, 'read from': 'replicas' }), b.wipe('target')],
    isHarmed: (run) => oracle.hasStaleRead(run, 'target', writtenAt, seen),
  };
};

const queuedMessages: Planner = (b) => {
  const workers = b.workers(b.queue('target'));
  b.connect(
    b.pick(
      () => 'target',
      () => (b.queue('unused'), 'target'),
    )(),
    ALL_ROUTES,
  );
  const abandon = () => {
    b.set('target', { 'visibility timeout': 'never' })();
    b.set(workers, { 'error rate': '20%' })();
  };
  return {
    target: 'never lost',
    defects: [b.wipeBacklog('target', workers), abandon, b.fault({ restart: 'target' }), ...upstreamDefects(b)],
    isHarmed: (run) => oracle.hasDropped(run, b.buffers, 'target', oracle.processedBy(run, 'target')),
  };
};

const loggedMessages: Planner = (b) => {
  b.connect(b.add('partitioned log', { partitions: 1 }, 'target'), DIRECT_ROUTES);
  return {
    target: 'never lost',
    defects: [b.wipe('target.brokers'), b.fault({ restart: 'target.brokers.1' })],
    isHarmed: (run) =>
      oracle.hasDropped(
        run,
        [],
        'target',
        oracle.messagesOf(run, 'target', 'target').map(({ id }) => id),
      ),
  };
};

/** Returns a server that retries, and a fault that loses the responses to it. */
function retrying(b: RouteBuilder, options = {}) {
  const caller = b.server('target', { timeout: '50ms', retries: 1, ...options });
  return [caller, b.fault({ 'partition one way': `target -> ${caller}`, for: '300ms' })] as const;
}

const payments: Planner = (b) => {
  b.add('payment service', { 'idempotency keys': b.pick('durable', 'ignored') }, 'target');
  const fallback = b.pick(false, false, true) ? b.add('payment service', {}, 'spare') : undefined;
  const [caller, loseResponses] = retrying(b, { fallback });
  b.connect(caller, ALL_ROUTES);
  return {
    target: 'charged once',
    scopes: ['', 'users'],
    defects: [loseResponses, b.wipe('target'), ...upstreamDefects(b)],
    isHarmed(run) {
      const [own, spare] = ['target', 'spare'].map((name) => oracle.repeated(run.state(name)?.charged ?? []));
      return oracle.isChargedTwice([...own, ...spare]) || oracle.hasDropped(run, b.buffers, 'target', own);
    },
  };
};

/** `build` returns the component to call, the one that acknowledges, the defects, and a function that lists the effects. */
const effects =
  (build): Planner =>
  (b) => {
    const { entry, front = entry, defects, done } = build(b);
    b.connect(front, ALL_ROUTES);
    return {
      target: 'exactly once',
      defects: [...defects, ...upstreamDefects(b)],
      isHarmed: (run) => oracle.hasDuplicate(done(run)) || oracle.hasDropped(run, b.buffers, entry, done(run)),
    };
  };

const EFFECTS = [
  (b) => ({
    entry: b.add('courier', {}, 'target'),
    defects: [b.wipe('target')],
    done: (run) => [...run.state('target').sent.keys()],
  }),
  (b) => {
    const entry = b.add(
      'webhook receiver',
      { inbox: b.pick('yes', 'no'), ack: b.pick('after storing', 'immediately'), 'service time': '30ms', cores: 8 },
      'target',
    );
    const [front, loseResponses] = retrying(b);
    return {
      entry,
      front,
      defects: [loseResponses, b.fault({ restart: 'target' })],
      done: (run) => run.state('target').effects,
    };
  },
  (b) => {
    const entry = b.queue();
    const database = b.add('sql database');
    b.workers(entry, { inbox: b.pick('yes', 'no'), calls: database }, 'target');
    const done = (run) =>
      oracle.repeated(
        oracle
          .rowsIn(run, database)
          .flatMap(([key, times]) => (key.startsWith('target/') ? [[key.slice('target/'.length), times]] : [])),
      );
    return {
      entry,
      defects: [
        b.wipe(database),
        b.wipeBacklog(entry, 'target'),
        b.fault({ 'partition one way': `target -> ${entry}`, for: '800ms' }),
      ],
      done,
    };
  },
  (b) => {
    const entry = b.add('partitioned log', { partitions: 1 });
    b.add('log processor', { source: entry, commit: b.pick('before', 'after'), 'service time': '10ms' }, 'target');
    return {
      entry,
      defects: [b.fault({ restart: 'target' })],
      done: (run) => oracle.messagesOf(run, entry, 'target').map(({ body }) => body),
    };
  },
];

const windows: Planner = (b) => {
  const source = b.add('stream');
  b.add('window aggregator', { source, size: '200ms', emit: b.pick('on checkpoint', 'immediately') }, 'target');
  b.connect(source, ALL_ROUTES);
  return {
    target: 'exactly once',
    scopes: ['', 'target'],
    defects: [b.fault({ restart: 'target' }), b.wipe(source), b.wipe('target.results'), ...upstreamDefects(b)],
    isHarmed(run) {
      const events = [...run.state(source).known];
      const counted = [...run.state('target.results').rows.values()].reduce((sum, { value }) => sum + value, 0);
      return counted !== events.length || oracle.hasDropped(run, b.buffers, source, events);
    },
  };
};

const pages: Planner = (b) => {
  const source = b.add('sql database');
  b.add('paginator', { source, 'page size': 4 }, 'target');
  // The events of an outbox are not stored under the keys that a paginator lists.
  const { outbox: _, ...routes } = ALL_ROUTES;
  b.connect(source, routes, { keys: 30 });
  return {
    target: 'each row once',
    scopes: ['', 'target'],
    defects: [b.set('target', { pagination: 'offset' }), b.wipe(source)],
    isHarmed: oracle.hasWrongPage,
  };
};

const locks: Planner = (b) => {
  b.add(
    'kv store',
    b.pick({}, { fencing: 'yes' }, { shards: 2 }, { engine: 'lsm' }, { replicas: '1, sync' }),
    'target',
  );
  const calls = {
    [b.add('lock service', { instances: 1, lease: '400ms' })]: {},
    [b.add('kv store', { fencing: 'yes' }, 'healthy')]: { optional: 'yes' },
  };
  const route = b.pick('share', 'optional', 'async', 'endpoint', 'as a fallback', 'balancer');
  calls[DIRECT_ROUTES[route](b, b.server('target'))] = {};
  const workers = b.add('workers', { instances: 2, lock: 'page', 'service time': '60ms', calls });
  return {
    target: 'mutual exclusion',
    scopes: ['', 'target'],
    defects: [1, 2].map((n) => b.fault({ pause: `${workers}.${n}`, for: '1s' })),
    isHarmed: oracle.hasLateLockHolder,
  };
};

/** At least the fraction `share` of the requests must succeed within `limit`. */
const slo =
  (target: string, share: number, limit = Number.MAX_VALUE): Planner =>
  (b) => {
    b.connect(b.add('server', { cores: 16 }, 'target'), ALL_ROUTES);
    const place = b.pick(
      'target',
      ...Object.keys(b.components).filter((name) => b.components[name]['type'] === 'server'),
    );
    const lasts = b.pick({ for: '100ms' }, { for: '500ms' }, { at: '1s', for: '2s' });
    return {
      target,
      // A cancelled hedge has no duration that the oracle could know.
      scopes: b.routes.includes('hedge') ? ['', 'users'] : undefined,
      defects: [
        b.fault({ crash: place, ...lasts }),
        b.fault({ slow: place, by: '250ms', ...lasts }),
        b.set(place, { 'error rate': b.pick('5%', '60%') }),
      ],
      isHarmed(run, scope) {
        const all = oracle.durations(run, scope === 'target');
        return all.length === 0 ? undefined : all.filter((duration) => duration <= limit).length / all.length < share;
      },
    };
  };

const queueDelay: Planner = (b) => {
  const workers = b.workers(b.queue('target'));
  b.connect('target', ALL_ROUTES);
  return {
    target: '< 300ms',
    defects: [
      b.fault({ crash: workers, for: '1s' }),
      b.set(workers, { 'service time': '150ms' }),
      b.wipeBacklog('target', workers),
    ],
    isHarmed: (run) => oracle.queueDelays(run).some((delay) => delay > 300_000),
  };
};

const completionTime: Planner = (b) => {
  const { defects } = queueDelay(b);
  return {
    target: '< 300ms',
    defects,
    isHarmed: (run) => oracle.completionTimes(run).some((time) => time > 300_000),
  };
};

const replicationLag: Planner = (b) => {
  b.connect(b.add('kv store', { replicas: '1, async' }, 'target'), ALL_ROUTES);
  return {
    target: '< 200ms',
    scopes: ['', 'target'],
    defects: [
      b.set('target', LAGGING),
      b.fault({ pause: 'target.2', for: b.pick('50ms', '1s') }),
      b.fault({ crash: 'target.2', for: '1s' }),
    ],
    isHarmed: (run) => oracle.replicationLags(run).some((lag) => lag > 200_000),
  };
};

export const PLANNERS: Record<string, Planner> = {
  latency: slo('80% within 200ms', 0.8, 200_000),
  p50: slo('< 200ms', 0.5, 200_000),
  p90: slo('< 200ms', 0.9, 200_000),
  p95: slo('< 200ms', 0.95, 200_000),
  p99: slo('< 200ms', 0.99, 200_000),
  p999: slo('< 200ms', 0.999, 200_000),
  availability: slo('95%', 0.95),
  'error rate': slo('<= 10%', 0.9),
  'queue delay': queueDelay,
  'completion time': completionTime,
  'replication lag': replicationLag,
  writes: anyOf(storedWrites, storedWrites, storedWrites, committedWrites),
  reads,
  messages: anyOf(queuedMessages, queuedMessages, queuedMessages, loggedMessages),
  payments,
  effects: anyOf(...EFFECTS.map(effects)),
  windows,
  pages,
  locks,
};

/**
 * Generates designs for the properties that compare runs with each other. The generator does not know whether a design is healthy. It
 * records only its shape: which components each endpoint needs, and where the writes of each endpoint must end up.
 */
import * as fc from 'fast-check';
import { stringify } from 'yaml';

export type Fields = Record<string, unknown>;

/** A component that keeps what it receives. */
export interface Sink {
  readonly name: string;
  readonly type: 'kv store' | 'sql database' | 'quorum store' | 'raft store' | 'mailer' | 'log processor';
}

/** A part of a design that a server or a worker can call. */
export interface Stage {
  readonly calls: Record<string, Fields>;
  /** The components without which a write cannot be done. */
  readonly needs: readonly string[];
  /** The components that every write must reach. */
  readonly sinks: readonly Sink[];
}

export interface Endpoint extends Stage {
  readonly name: string;
}

export interface GeneratedDesign {
  readonly components: Record<string, Fields>;
  readonly endpoints: readonly Endpoint[];
  readonly faults: readonly Fields[];
  readonly checks: Fields;
}

export interface GeneratorOptions {
  /** Leaves out faults, overload, errors and bad releases. */
  readonly isCalm?: boolean;
  /** Gives each request its own key, so that no write overwrites another. */
  readonly hasUniqueKeys?: boolean;
}

export const SECONDS = 12;
const RATE = 20;
const CHOICES = 200;

class Builder {
  readonly components: Record<string, Fields> = {};
  readonly checks: Fields = {};
  private readonly choices: readonly number[];
  private readonly isCalm: boolean;
  private next = 0;

  constructor(choices: readonly number[], isCalm: boolean) {
    this.choices = choices;
    this.isCalm = isCalm;
  }

  pick<T>(...options: readonly T[]): T {
    return options[(this.choices[this.next++ % CHOICES] ?? 0) % options.length] as T;
  }

  /** Picks one of `options` in one of `odds` cases, unless the design is calm. */
  trouble(odds: number, ...options: readonly Fields[]): Fields {
    const isTroubled = this.pick(...Array.from({ length: odds }, (_, i) => i === odds - 1));
    const option = this.pick(...options);
    return isTroubled && !this.isCalm ? option : {};
  }

  /** Sometimes gives one instance enough work to be busy or overloaded by half of the requests. */
  strain(): Fields {
    return this.trouble(
      5,
      ...['60ms', 'exponential 70ms', '115ms', '150ms', '300ms'].map((time) => ({ 'service time': time })),
    );
  }

  add(prefix: string, type: string, fields: Fields = {}): string {
    const name = `${prefix}${Object.keys(this.components).length}`;
    this.components[name] = { type, ...fields };
    return name;
  }

  callOptions(): Fields {
    return this.pick<Fields>({}, { timeout: '300ms' }, { timeout: '200ms', retries: 2 });
  }

  stage(depth: number): Stage {
    const ends = [storeOf, storeOf, clusterOf, mailerOf, logOf];
    return this.pick(
      ...(depth === 0 ? ends : [...ends, queueOf, queueOf, queueOf, serverOf, serverOf, groupOf, proxyOf]),
    )(this, depth - 1);
  }

  /** Returns one or two stages that are called in order. */
  stages(depth: number): Stage {
    const all = Array.from({ length: this.pick(1, 1, 2) }, () => this.stage(depth));
    return {
      calls: Object.assign({}, ...all.map(({ calls }) => calls)),
      needs: all.flatMap(({ needs }) => needs),
      sinks: all.flatMap(({ sinks }) => sinks),
    };
  }
}

function storeOf(b: Builder): Stage {
  const type = b.pick('kv store', 'sql database');
  const replicas = b.pick<Fields>(
    {},
    {},
    { replicas: '1, sync' },
    { replicas: '1, async', 'replication lag': '300ms' },
  );
  const shards =
    type === 'kv store' ? b.pick<Fields>({}, {}, { shards: 2 }, { shards: 3, sharding: 'consistent hash' }) : {};
  const name = b.add('db', type, { ...replicas, ...shards, ...b.trouble(10, { cores: 1, 'service time': '120ms' }) });
  const cache = b.pick<Fields | undefined>(
    undefined,
    undefined,
    undefined,
    { 'write policy': 'write through', eviction: 'lfu' },
    { 'hit rate': '90%' },
  );
  b.checks['writes'] = 'never lost';
  const options = { ...b.callOptions(), ...(cache && { cache: b.add('cache', 'cache', cache) }) };
  return { calls: { [name]: options }, needs: [name], sinks: [{ name, type }] };
}

function clusterOf(b: Builder): Stage {
  const type = b.pick('quorum store', 'raft store');
  const quorums = b.trouble(2, { 'write quorum': 1 }, { instances: 4, 'sloppy quorum': 'yes' });
  const name = b.add('db', type, { instances: 3, ...(type === 'quorum store' && quorums) });
  b.checks['writes'] = 'never lost';
  return { calls: { [name]: b.callOptions() }, needs: [name], sinks: [{ name, type }] };
}

function groupOf(b: Builder, depth: number): Stage {
  const { calls, needs, sinks } = b.stage(depth);
  const source = b.add('topic', 'partitioned log', { partitions: 1, acks: b.pick('all', 'leader') });
  const name = b.add('group', 'consumer group', { source, calls, commit: b.pick('after', 'before'), ...b.strain() });
  b.checks['messages'] = 'never lost';
  return { calls: { [source]: { for: 'writes' } }, needs: [source, name, ...needs], sinks };
}

/** Puts a rate limiter or a read-through cache in front of a server. */
function proxyOf(b: Builder, depth: number): Stage {
  const { needs, sinks } = serverOf(b, depth);
  const limit = {
    rate: '100/s',
    instances: b.pick(1, 2),
    algorithm: b.pick('leaky bucket', 'fixed window'),
    counters: b.pick('local', 'shared'),
  };
  const [type, fields] = b.pick<[string, Fields]>(['rate limiter', limit], ['cache', {}]);
  const name = b.add('proxy', type, { ...fields, calls: needs[0] });
  return { calls: { [name]: b.callOptions() }, needs: [name, ...needs], sinks };
}

function mailerOf(b: Builder): Stage {
  const name = b.add('mail', 'mailer');
  b.checks['effects'] = 'exactly once';
  const options = { ...b.callOptions(), for: 'writes' };
  return { calls: { [name]: options }, needs: [name], sinks: [{ name, type: 'mailer' }] };
}

function logOf(b: Builder): Stage {
  const source = b.add('topic', 'partitioned log', { partitions: b.pick(1, 2), deduplication: 'yes' });
  const commit = b.pick('transactional', 'transactional', 'before', 'after');
  const name = b.add('consumer', 'log processor', { source, commit, instances: b.pick(1, 1, 2), ...b.strain() });
  Object.assign(b.checks, { messages: 'never lost', effects: 'exactly once' });
  return { calls: { [source]: { for: 'writes' } }, needs: [source, name], sinks: [{ name, type: 'log processor' }] };
}

function queueOf(b: Builder, depth: number): Stage {
  const next = b.stages(depth);
  const queue = b.add('queue', 'queue', {
    'visibility timeout': b.pick('1s', '2s', '30s'),
    'max attempts': b.pick(2, 5, 100),
    ordered: b.pick('no', 'no', 'yes'),
    ...b.pick<() => Fields>(
      () => ({}),
      () => ({}),
      () => ({ 'dead letter queue': b.add('dead', 'queue') }),
    )(),
  });
  const workers = b.add('workers', 'workers', {
    queue,
    instances: b.pick(1, 1, 2),
    concurrency: b.pick(1, 4),
    calls: next.calls,
    ...b.strain(),
    ...b.trouble(6, { 'error rate': '30%' }, { 'poison messages': '10%' }),
  });
  Object.assign(b.checks, { messages: 'never lost' }, b.pick<Fields>({}, { 'queue delay': 'p95 < 10s' }));
  const options = { ...b.callOptions(), for: 'writes', ...b.pick<Fields>({}, {}, { async: 'yes' }) };
  return { calls: { [queue]: options }, needs: [queue, workers, ...next.needs], sinks: next.sinks };
}

function serverOf(b: Builder, depth: number): Stage {
  const next = b.stages(depth);
  const fields = {
    instances: b.pick(1, 2),
    calls: next.calls,
    ...b.strain(),
    ...b.trouble(8, { 'error rate': '20%' }),
  };
  const name = b.add('service', 'server', fields);
  releaseOf(b, name);
  return { calls: { [name]: b.callOptions() }, needs: [name, ...next.needs], sinks: next.sinks };
}

function releaseOf(b: Builder, target: string): void {
  if (b.pick(true, true, true, false)) return;
  Object.assign(b.components[target] as Fields, { drain: '1500ms' });
  b.add('release', 'release', {
    target,
    at: '2s',
    'max surge': 1,
    'max unavailable': 0,
    'startup time': '500ms',
    ...b.trouble(2, { 'startup time': '6s' }, { 'startup time': '15s' }),
    ...b.trouble(2, { 'error rate': '100%' }, { 'error rate': '20%' }, { 'service time': '300ms' }),
  });
}

/** Returns a fault on one node of a component. */
function faultOf(b: Builder): Fields {
  const candidates = Object.entries(b.components).filter(([, { type }]) => type !== 'clients' && type !== 'release');
  const [name, { instances = 1, shards, replicas }] = b.pick(...candidates);
  const group = shards === undefined ? name : `${name}-1`;
  const node = Number(instances) > 1 || replicas !== undefined ? `${group}.1` : group;
  const at = b.pick('3s', '5s', '8s');
  const length = b.pick('300ms', '2s', '3s');
  return b.pick<Fields>(
    { crash: node, at, for: length },
    { crash: node, at, for: length },
    { pause: node, at, for: length },
    { isolate: node, at, for: length },
    { wipe: node, at, for: length },
    { destroy: node, at },
  );
}

function designOf(
  choices: readonly number[],
  { isCalm = false, hasUniqueKeys = false }: GeneratorOptions,
): GeneratedDesign {
  const b = new Builder(choices, isCalm);
  const first = b.stages(2);
  const routes = { order: first, review: b.pick(false, false, true) ? first : b.stage(1) };
  const instances = b.pick(1, 2);
  b.components['api'] = {
    type: 'server',
    instances,
    endpoints: Object.fromEntries(Object.entries(routes).map(([name, { calls }]) => [name, { calls }])),
    ...b.trouble(10, { 'service time': '55ms' }, { 'service time': '105ms' }),
  };
  releaseOf(b, 'api');
  const front = b.pick(false, false, true)
    ? [
        b.add('balancer', 'load balancer', {
          calls: 'api',
          policy: b.pick('round robin', 'power of two choices', 'hash by key'),
        }),
      ]
    : [];
  b.components['users'] = {
    type: 'clients',
    rate: `${RATE}/s`,
    reads: b.pick('0%', '0%', '30%'),
    keys: hasUniqueKeys ? 1e12 : 1_000,
    skew: 'uniform',
    endpoints: Object.keys(routes),
    calls: { [front[0] ?? 'api']: b.pick<Fields>({}, { timeout: '5s' }, { retries: 1 }) },
  };
  const endpoints = Object.entries(routes).map(([name, stage]) => ({
    ...stage,
    name,
    needs: [...front, 'api', ...stage.needs],
  }));
  const faults = Array.from({ length: isCalm ? 0 : b.pick(0, 1, 1, 2) }, () => faultOf(b));
  const limits = { availability: b.pick('99%', '90%'), latency: b.pick('p95 < 900ms', 'p50 < 500ms') };
  return { components: b.components, endpoints, faults, checks: { ...limits, ...b.checks } };
}

/** Returns the same designs for the same seed. */
export function generateDesigns(count: number, seed: number, options: GeneratorOptions = {}): GeneratedDesign[] {
  const choices = fc.array(fc.noBias(fc.nat(720_719)), { minLength: CHOICES, maxLength: CHOICES });
  const designs: GeneratedDesign[] = [];
  // Tests are declared synchronously, and `fc.sample` is asynchronous. A synchronous property still runs at once.
  void fc.assert(
    fc.property(choices, (one) => void designs.push(designOf(one, options))),
    { numRuns: count, seed },
  );
  if (designs.length !== count) throw new Error(`fast-check has generated ${designs.length} of ${count} designs`);
  return designs;
}

export function textOf({ components, faults, checks }: GeneratedDesign, seconds = SECONDS): string {
  const design = { question: 'Do users get what they were told?', duration: `${seconds}s`, components, faults, checks };
  return stringify(design, { aliasDuplicateObjects: false });
}

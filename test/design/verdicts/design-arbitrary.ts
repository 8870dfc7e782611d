/**
 * A fast-check generator of valid, correct and lightly loaded YAML designs with every component type.
 *
 * A design is a list of independent subsystems. A subsystem is built from its backends to its clients, and each caller picks among the
 * components before it, so stores and queues are shared at random. The builder keeps its own record of where writes go, as an oracle
 * for the checks that must hold.
 */
import fc from 'fast-check';
import { stringify } from 'yaml';

/** Maps the generated name of a component to the name that the design uses. */
export type Rename = (name: string) => string;

type Fields = Record<string, unknown>;

export interface Subsystem {
  readonly components: Record<string, Fields>;
  /** The checks for which this subsystem generates requests. */
  readonly checks: ReadonlySet<string>;
  /** False if a cache, a queue or a split route can make its reads stale, so that `reads: never stale` does not apply. */
  readonly isLinearizable: boolean;
}

const NAMING_FIELDS = ['takes from', 'follows', 'lists', 'of', 'heeds', 'cached in'];
const CHECK_TARGETS: Record<string, string> = {
  latency: '99% within 900ms',
  'queue delay': '90% within 900ms',
  writes: 'never lost',
  reads: 'never stale',
  messages: 'never lost',
  payments: 'charged once',
  effects: 'once each',
  windows: 'each event once',
  pages: 'each row once',
  locks: 'one holder at a time',
};

/** A component that others can call. */
interface Callee {
  readonly name: string;
  /** The checks that a write to it exercises. */
  readonly checks: readonly string[];
  /** A read returns the last write. */
  readonly isRegister?: boolean;
  /** A write to it ends up in a store. */
  readonly stores?: boolean;
  /** Only servers and workers can route to shards. */
  readonly isSharded?: boolean;
  readonly isServer?: boolean;
}

class Builder {
  readonly components: Record<string, Fields> = {};
  readonly checks = new Set(['latency']);
  isLinearizable = true;
  hasReader = false;
  private readonly callees: Callee[] = [];
  private readonly choices: readonly number[];
  private readonly prefix: string;
  private next = 0;

  constructor(choices: readonly number[], prefix: string) {
    this.choices = choices;
    this.prefix = prefix;
  }

  pick<T>(...options: readonly T[]): T {
    return options[(this.choices[this.next++] ?? 0) % options.length] as T;
  }

  add(is: string, fields: Fields = {}): string {
    const name = `${this.prefix}${Object.keys(this.components).length}`;
    this.components[name] = { is, ...fields };
    return name;
  }

  work(): Fields {
    return this.pick({}, { work: '2ms' }, { work: 'exponential 2ms' }, { work: 'between 1ms and 4ms', cores: 2 });
  }

  callee(allows: (callee: Callee) => boolean = ({ isSharded }) => isSharded !== true): Callee {
    const allowed = this.callees.filter(allows).toReversed();
    return allowed.length > 0 ? this.pick(...allowed) : this.server([]);
  }

  /** Returns a component that a consumer writes to after the client has received its response. */
  later(): Callee {
    const callee = this.callee();
    if (callee.stores === true) this.isLinearizable = false;
    return callee;
  }

  offer(callee: Callee): Callee {
    this.callees.push(callee);
    return callee;
  }

  server(callees: readonly Callee[]): Callee {
    const last = callees.at(-1);
    const calls = Object.fromEntries(
      callees.map((callee) => [
        callee.name,
        this.pick(
          {},
          { retries: 2 },
          { breaker: 'opens after 5 failures for 1s' },
          callee === last ? {} : { for: 'writes' },
        ),
      ]),
    );
    if (last?.isRegister === true && this.pick(false, false, true)) {
      calls[last.name] = { 'cached in': this.add('cache') };
      this.isLinearizable = false;
    }
    const name = this.add('server', {
      ...this.work(),
      copies: this.pick(1, 2),
      ...(last === undefined ? {} : { calls }),
    });
    return this.offer({
      name,
      checks: callees.flatMap(({ checks }) => checks),
      isRegister: last?.isRegister === true,
      stores: callees.some(({ stores }) => stores),
      isServer: true,
    });
  }

  clients({ name, checks, isRegister }: Callee): void {
    this.add('clients', {
      rate: this.pick('8/s', '12/s', '20/s'),
      reads: this.pick('40%', '20%'),
      keys: this.pick(3, 20),
      calls: name,
    });
    for (const check of checks) this.checks.add(check);
    this.hasReader ||= isRegister === true;
  }
}

const ASYNC_CHECKS = (callee: Callee): readonly string[] =>
  callee.checks.filter((check) => !['writes', 'pages'].includes(check));

const databaseOf = (b: Builder): string =>
  b.add('database', {
    isolation: b.pick('read committed', 'repeatable read'),
    ...b.pick({}, {}, { replicas: '1, sync' }),
  });

function queueOf(b: Builder): Callee {
  const kind = b.pick('plain', 'calls', 'inbox', 'competing');
  const target = kind === 'calls' || kind === 'competing' ? b.later() : undefined;
  const name = b.add('queue', b.work());
  const workers = { 'takes from': name, copies: b.pick(1, 2), 'at once': 4, ...b.work() };
  if (kind === 'inbox') b.add('workers', { ...workers, inbox: 'yes', calls: databaseOf(b) });
  else b.add('workers', { ...workers, ...(target === undefined ? {} : { calls: target.name }) });
  if (kind === 'competing') b.add('workers', { ...workers, calls: target?.name });
  const downstream = kind === 'inbox' ? ['effects'] : target === undefined ? [] : ASYNC_CHECKS(target);
  return { name, checks: ['messages', 'queue delay', ...downstream], stores: target?.stores === true };
}

const BACKENDS: readonly ((b: Builder) => Callee)[] = [
  (b) => {
    const layout = b.pick<Fields>(
      {},
      { replicas: '1, sync' },
      { replicas: '2, sync' },
      { shards: 2 },
      { engine: 'lsm' },
      { engine: 'btree' },
    );
    const name = b.add('store', { ...b.work(), ...layout });
    return { name, checks: ['writes'], isRegister: true, stores: true, isSharded: 'shards' in layout };
  },
  (b) => {
    const name = databaseOf(b);
    const isListed = b.pick(false, true);
    if (isListed) b.add('page reader', { lists: name });
    return { name, checks: ['writes', ...(isListed ? ['pages'] : [])], isRegister: true, stores: true };
  },
  queueOf,
  (b) => ({ name: b.add('payments'), checks: ['payments'] }),
  (b) => ({ name: b.add('courier', b.work()), checks: ['effects'] }),
  (b) => ({ name: b.add('endpoint', { ...b.work(), answers: b.pick('when stored', 'at once') }), checks: ['effects'] }),
  (b) => ({ name: b.add('warehouse', { stock: 100_000 }), checks: [] }),
  (b) => ({ name: b.add('card ledger', { calls: b.add('card provider') }), checks: [] }),
  (b) => {
    const queue = queueOf(b);
    const calls = [databaseOf(b), queue.name];
    const tells = b.pick('by outbox', 'after commit');
    if (tells === 'by outbox') b.add('relay', { calls, reads: b.pick('table', 'log') });
    return { ...queue, name: b.add('outbox service', { calls, tells, copies: b.pick(1, 2) }) };
  },
  (b) => {
    const target = b.later();
    const name = b.add('webhooks', { calls: target.name });
    return { name, checks: ASYNC_CHECKS(target), stores: target.stores === true };
  },
  (b) => {
    const target = b.later();
    const name = b.add('event store', { numbered: b.pick('at insert', 'at commit') });
    b.add('reactor', { follows: name, calls: target.name, appends: 'done', remembers: b.pick('afterwards', 'first') });
    b.add('reactor', { follows: name, 'reacts to': 'done', calls: b.add('courier') });
    if (b.pick(false, true)) {
      b.add('clients', { rate: '8/s', calls: b.add('projection', { follows: name }) });
      b.isLinearizable = false;
    }
    return { name, checks: ['effects', ...ASYNC_CHECKS(target)], stores: target.stores === true };
  },
  (b) => {
    const name = b.add('stream');
    const shape = b.pick<Fields>(
      { size: '500ms' },
      { size: '1s', slides: 'every 500ms' },
      { size: '100ms', sessions: 'yes' },
    );
    b.add('windows', { follows: name, ...shape, answers: b.pick('with checkpoint', 'at once'), copies: b.pick(1, 2) });
    return { name, checks: ['windows'] };
  },
  (b) => {
    const name = b.add('log', { partitions: b.pick(1, 3) });
    b.add('processor', { follows: name, commits: b.pick('together', 'before', 'after'), copies: b.pick(1, 2) });
    return { name, checks: ['effects'] };
  },
];

const FRONTS: readonly ((b: Builder) => unknown)[] = [
  (b) => b.server([b.callee(() => true)]),
  (b) => b.server([...new Set([b.callee(() => true), b.callee(() => true), b.callee(() => true)])]),
  (b) => {
    const backend = b.callee(({ isServer }) => isServer === true);
    const policy = b.pick('round robin', 'least connections', 'random');
    b.offer({ ...backend, name: b.add('balancer', { calls: backend.name, policy, copies: b.pick(1, 2) }) });
  },
  (b) => {
    const backend = b.callee(({ isServer }) => isServer === true);
    b.offer({ ...backend, name: b.add('limiter', { 'lets in': '5000/s', calls: backend.name }) });
  },
  (b) => {
    const backend = b.callee(({ isServer }) => isServer === true);
    if (backend.isRegister === true) b.isLinearizable = false;
    b.offer({ ...backend, name: b.add('cdn', { calls: backend.name }) });
  },
];

/** Components that no client calls. */
const EXTRAS: readonly ((b: Builder) => unknown)[] = [
  () => {},
  (b) => b.add('monitor', { calls: b.callee().name }),
  (b) => b.add('workers', { work: '100ms', calls: b.callee(({ checks }) => !checks.includes('pages')).name }),
  (b) => {
    const calls = [b.add('lock service'), b.add('store', { 'checks tokens': 'yes' })];
    b.add('workers', { copies: 2, locks: 'page', work: '20ms', calls });
    b.checks.add('locks');
  },
  (b) => {
    const server = b.add('server', { copies: 2 });
    b.add('release', { of: server, at: '2s', starts: 'after 100ms' });
    b.add('monitor', { calls: server });
  },
];

function subsystemOf(choices: readonly number[], prefix: string): Subsystem {
  const b = new Builder(choices, prefix);
  for (let n = b.pick(1, 2, 3); n > 0; n--) b.offer(b.pick(...BACKENDS)(b));
  for (let n = b.pick(0, 1, 2, 3); n > 0; n--) b.pick(...FRONTS)(b);
  for (let n = b.pick(1, 2, 3); n > 0; n--) b.clients(b.callee());
  b.pick(...EXTRAS)(b);
  if (b.hasReader) b.checks.add('reads');
  return { components: b.components, checks: b.checks, isLinearizable: b.isLinearizable };
}

/** The names of its components start with `prefix`. */
export const subsystems = (prefix: string): fc.Arbitrary<Subsystem> =>
  fc.array(fc.noBias(fc.nat(719)), { minLength: 80, maxLength: 80 }).map((choices) => subsystemOf(choices, prefix));

/** The checks that must hold for these subsystems together. */
export function applicableChecks(all: readonly Subsystem[]): readonly string[] {
  const checks = new Set(all.flatMap(({ checks: own }) => [...own]));
  if (!all.every(({ isLinearizable }) => isLinearizable)) checks.delete('reads');
  return [...checks];
}

function renamed(fields: Fields, rename: Rename): Fields {
  const callsOf = (calls: unknown): unknown => {
    if (typeof calls === 'string') return rename(calls);
    if (Array.isArray(calls)) return calls.map(callsOf);
    return Object.fromEntries(
      Object.entries(calls as Fields).map(([to, call]) => [rename(to), renamed(call as Fields, rename)]),
    );
  };
  return Object.fromEntries(
    Object.entries(fields).map(([field, value]) => [
      field,
      field === 'calls' || NAMING_FIELDS.includes(field) ? callsOf(value) : value,
    ]),
  );
}

export interface DesignOptions {
  readonly checks?: readonly string[];
  readonly seconds?: number;
  readonly rename?: Rename;
}

export function designText(all: readonly Subsystem[], options: DesignOptions = {}): string {
  const { checks = applicableChecks(all), seconds = 6, rename = (name) => name } = options;
  const parts = all.flatMap(({ components }) => Object.entries(components));
  const design = {
    question: 'Does a generated design keep its guarantees?',
    run: `${seconds}s`,
    parts: Object.fromEntries(parts.map(([name, fields]) => [rename(name), renamed(fields, rename)])),
    promises: Object.fromEntries(checks.map((check) => [check, CHECK_TARGETS[check]])),
  };
  return stringify(design, { aliasDuplicateObjects: false });
}

/**
 * A store on one node with a storage engine of your choice: the same protocols as `kvStore`, so that either stands in the other's place, and what an
 * engine costs becomes the latency of those who ask it.
 *
 * With `fsync` `always` or `group` an answer rests on nothing that a crash could take back, and the store is linearizable. A write waits while the
 * engine's work in the background is too far behind. After a failed sync nobody knows what reached the disk, and the next one would not tell: the store
 * serves nobody until it is restarted.
 */
import {
  CallError,
  canonicalJson,
  checkOptions,
  compile,
  ConfigError,
  copyOf,
  defineActor,
  ms,
  numberWithin,
  oneOf,
  parseDuration,
  reject,
  us,
  wholeNumber,
  type Actor,
  type Context,
  type DiskView,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
  type Sampler,
} from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import type { ScanProtocol } from './scan-protocol.ts';
import type { KvFound, KvProtocol } from '../storage/kv-protocol.ts';
import { isNew, memoryFrom, noteAsked, type Memory } from '../storage/remembered.ts';
import {
  committed,
  flushed,
  keepSynced,
  NO_COMMITS,
  refuseFailed,
  signalled,
  type CommitSettings,
  type CommitState,
} from './engine-commit.ts';
import { costsOf, counting, countStall } from './engine-costs.ts';
import type {
  EngineChange,
  EngineDisk,
  EngineHost,
  EngineState,
  EngineWork,
  RowRange,
  ScanRange,
  StorageEngine,
} from './engine.ts';

export interface EngineStoreOptions<S extends EngineState> {
  /** `lsm(…)` or `btree(…)`. */
  readonly engine: StorageEngine<S>;
  /**
   * When a write is answered: `always`, after a flush of its own; `group`, after one that it may share; `interval`, at once, with a flush
   * `every` so often; `never`, at once. Default `group`.
   */
  readonly fsync?: 'always' | 'group' | 'interval' | 'never';
  /** How long a shared flush waits for more writes (PostgreSQL's `commit_delay`). Default 0. */
  readonly groupDelay?: Duration;
  /** It waits only when so many others do (`commit_siblings`). Default 5. */
  readonly siblings?: number;
  /** Between two flushes of `interval`. Default 200 ms. */
  readonly every?: Duration;
  /** `retry`: syncs again, and believes the answer. Default `stop`. */
  readonly afterFailedSync?: 'stop' | 'retry';
  /** CPU work of one operation. Default none. */
  readonly service?: Distribution;
  /** CPU work for each row or page that is merged or written in the background. Default 1 µs. */
  readonly rowTime?: Duration;
  /** How long it takes to read a block or page from disk that is not in memory. Default none. */
  readonly readTime?: Duration;
  /** How long a write waits when the engine wants them slower. Default 1 ms. */
  readonly slowBy?: Duration;
  /** Refuses what is asked under the lock of an earlier holder. Default false. */
  readonly fencing?: boolean;
  /** Default `store`. */
  readonly role?: string;
}

const ENGINE_STORE_OPTIONS: OptionFields<EngineStoreOptions<EngineState>> = {
  engine: 'a storage engine, such as lsm()',
  fsync: true,
  groupDelay: true,
  siblings: true,
  every: true,
  afterFailedSync: true,
  service: true,
  rowTime: true,
  readTime: true,
  slowBy: true,
  fencing: true,
  role: true,
};

export interface EngineStoreState<S extends EngineState = EngineState> extends CommitState {
  engine: S;
  /** The disk has been made ready since the last start. */
  ready: boolean;
  /** Operations that have been asked by name, and tokens. Absent until there is one. */
  memory?: Memory;
  /** How many have been. */
  asked: number;
}

type StoreContext<S extends EngineState> = Context<EngineStoreState<S>>;

const READY = 'the engine is ready';
const DUE = 'work is due';
const ROOM = 'there is room';
/** When the disk was full. */
const AGAIN = ms(500);
/** Operations that are known again. */
const MOST_ASKED = 10_000;

/** What a node finds at its first start. */
export const EMPTY_DISK: Pick<EngineDisk, 'read' | 'log' | 'damage'> = {
  read: () => undefined,
  log: () => [],
  damage: () => [],
};

/**
 * The actor. Counters: get, put, cas, add, remove, scan, removeRange; histogram `write stall`, µs. Figures of the run: write, read and space amplification, and the seconds
 * that writes have waited for work in the background.
 */
export function engineStore<S extends EngineState>(
  options: EngineStoreOptions<S>,
): Actor<EngineStoreState<S>, KvProtocol & ComponentProtocol & ScanProtocol> {
  checkOptions(options, ENGINE_STORE_OPTIONS, 'engineStore');
  const { engine } = options;
  const store = new Served(options);
  const fresh = (disk: Pick<EngineDisk, 'read' | 'log' | 'damage'>): EngineStoreState<S> => {
    const state = engine.recovered(disk);
    const unasked = { ...NO_COMMITS, engine: state, ready: false, asked: 0 };
    try {
      return { ...unasked, ...askedBefore(engine, state, disk as EngineDisk) };
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      return { ...unasked, engine: { ...state, refused: error.message } };
    }
  };
  return defineActor<EngineStoreState<S>, KvProtocol & ComponentProtocol & ScanProtocol>({
    role: options.role ?? 'store',
    init: () => fresh(EMPTY_DISK),
    recover: fresh,
    start: (_state, ctx) => store.start(ctx),
    figures: (state, end) => costsOf(engine, state?.engine, end),
    on: { health: () => ({ ok: true }) },
    flows: {
      get: ({ key }, ctx) => store.read('get', ctx, (host) => found(engine.get(host, rowOf(key)))),
      put: ({ key, value }, ctx) => store.write('put', ctx, () => ({ reply: {}, changes: [[rowOf(key), { value }]] })),
      remove: ({ key }, ctx) => store.write('remove', ctx, () => ({ reply: {}, changes: [[rowOf(key), undefined]] })),
      cas: ({ key, from, to }, ctx) =>
        store.write('cas', ctx, (host) => {
          const { value = null } = found(engine.get(host, rowOf(key)));
          const swapped = canonicalJson(value) === canonicalJson(from ?? null);
          return { reply: { swapped }, changes: swapped ? [[rowOf(key), { value: to }]] : [] };
        }),
      add: ({ key, by }, ctx) =>
        store.write('add', ctx, (host) => {
          const { value = 0 } = found(engine.get(host, rowOf(key)));
          if (typeof value !== 'number') throw reject('not-a-number', `${key} holds ${canonicalJson(value)}`);
          return { reply: { value: value + by }, changes: [[rowOf(key), { value: value + by }]] };
        }),
    },
    doors: {
      ask: (asked, ctx) => store.ask(asked, ctx),
      scan: (range, ctx) =>
        store.read('scan', ctx, (host) => ({
          rows: engine.scan(host, rowsWithin(range)).map(([row, value]) => [row.slice(1), found(value).value] as const),
        })),
      removeRange: (range, ctx) =>
        store.write('removeRange', ctx, () => ({ reply: undefined, changes: [], removes: keysWithin(range) })),
    },
  });
}

/** Users' keys, names of operations and tokens lie beside each other. */
const rowOf = (key: string): string => `k${key}`;
const operationRow = (n: number): string => `o${String(n).padStart(12, '0')}`;
const tokenRow = (key: string): string => `t${key}`;

/** The range that users' keys have among all rows. */
const keysWithin = ({ from = '', before }: RowRange): RowRange => ({
  from: rowOf(from),
  before: before === undefined ? 'l' : rowOf(before),
});

function rowsWithin({ from, before, most, ...rest }: ScanRange): ScanRange {
  const range = {
    ...rest,
    ...keysWithin({ ...(from !== undefined && { from }), ...(before !== undefined && { before }) }),
  };
  return most === undefined ? range : { ...range, most: wholeNumber(most, 'scan.most', { least: 0 }) };
}

/** Values are wrapped: undefined is a value that a caller may have put. */
function found(row: unknown): KvFound {
  return row === undefined ? { found: false } : { found: true, value: copyOf((row as { value: unknown }).value) };
}

/** What each of the users' keys holds; undefined when the engine cannot read its disk. */
export function valuesIn<S extends EngineState>(
  engine: StorageEngine<S>,
  state: S,
  disk: DiskView,
): Map<string, unknown> | undefined {
  if (state.refused !== undefined) return undefined;
  const host: EngineHost<S> = { state, disk: disk as EngineDisk, now: 0, update: (recipe) => recipe(state) };
  try {
    const rows = engine.snapshot(host).scan(keysWithin({}));
    return new Map(rows.map(([key, row]) => [key.slice(rowOf('').length), found(row).value]));
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return undefined;
  }
}

interface AskedRow {
  readonly key: string;
  readonly operation?: string;
  readonly token?: number;
}

function askedBefore<S extends EngineState>(
  engine: StorageEngine<S>,
  state: S,
  disk: EngineDisk,
): Pick<EngineStoreState<S>, 'memory' | 'asked'> {
  if (state.refused !== undefined) return { asked: 0 };
  const host: EngineHost<S> = { state, disk, now: 0, update: (recipe) => recipe(state) };
  const operations = engine.scan(host, { from: 'o', before: 'p' });
  const tokens = engine.scan(host, { from: 't', before: 'u' });
  if (operations.length === 0 && tokens.length === 0) return { asked: 0 };
  const memory = memoryFrom();
  for (const [, row] of [...operations, ...tokens]) noteAsked(memory, row as AskedRow);
  return { memory, asked: Number(operations.at(-1)?.[0].slice(1) ?? 0) };
}

interface Written<R> {
  readonly reply: R;
  readonly changes: readonly EngineChange[];
  /** Goes as a whole, before the changes are made. */
  readonly removes?: RowRange;
  /** The operation that asked, to be known again. */
  readonly note?: AskedRow;
}

/** What a store does, whatever its protocol. Holds options only. */
export class Served<S extends EngineState> {
  private readonly engine: StorageEngine<S>;
  private readonly commit: CommitSettings;
  private readonly service: Sampler | undefined;
  private readonly rowTime: Micros;
  private readonly readTime: Micros;
  private readonly slowBy: Micros;
  private readonly fencing: boolean;

  constructor(options: EngineStoreOptions<S>, where = 'engineStore') {
    const { fsync = 'group', siblings = 5, afterFailedSync = 'stop' } = options;
    const timeOf = (name: 'groupDelay' | 'every' | 'rowTime' | 'readTime' | 'slowBy', usual: Micros): Micros =>
      parseDuration(options[name] ?? usual, `${where}.${name}`);
    if (typeof options.engine?.recovered !== 'function')
      throw new ConfigError(`${where}.engine`, options.engine, 'a storage engine: lsm(), btree() or timeSeries()');
    this.engine = options.engine;
    this.commit = {
      fsync: oneOf(fsync, ['always', 'group', 'interval', 'never'], `${where}.fsync`),
      groupDelay: timeOf('groupDelay', 0),
      siblings: wholeNumber(siblings, `${where}.siblings`, { least: 0 }),
      every: numberWithin(timeOf('every', ms(200)), `${where}.every`, { above: 0 }),
      afterFailedSync: oneOf(afterFailedSync, ['stop', 'retry'], `${where}.afterFailedSync`),
    };
    this.service = options.service === undefined ? undefined : compile(options.service, `${where}.service`);
    this.rowTime = timeOf('rowTime', us(1));
    this.readTime = timeOf('readTime', 0);
    this.slowBy = timeOf('slowBy', ms(1));
    this.fencing = options.fencing ?? false;
  }

  start(ctx: StoreContext<S>): void {
    ctx.spawn(this.work(ctx));
    if (this.commit.fsync === 'interval') ctx.spawn(keepSynced(logOf(ctx), this.commit));
  }

  *read<R>(name: string, ctx: StoreContext<S>, act: (host: EngineHost<S>) => R): Flow<R> {
    yield* this.begin(name, ctx);
    const { reads } = ctx.state.engine;
    const reply = act(new NodeHost(ctx));
    yield* this.fetched(ctx, reads);
    yield* committed(logOf(ctx), this.commit, false);
    return reply;
  }

  /** Between what `act` reads and what it changes nobody else changes anything. */
  *write<R>(name: string, ctx: StoreContext<S>, act: (host: EngineHost<S>) => Written<R>): Flow<R> {
    yield* this.begin(name, ctx);
    yield* this.room(ctx);
    const host = new NodeHost(ctx);
    const { reads } = ctx.state.engine;
    const { reply, changes, removes, note } = act(host);
    const isChanged = changes.length > 0 || removes !== undefined;
    if (isChanged) {
      if (removes !== undefined) this.engine.removeRange(host, removes);
      if (changes.length > 0) this.engine.write(host, changes);
      ctx.update((state) => {
        state.written++;
        if (note === undefined) return;
        noteAsked((state.memory ??= memoryFrom()), note);
        if (note.operation !== undefined) state.asked++;
      });
      if (this.engine.due(host) !== undefined) ctx.signal(DUE);
    }
    yield* this.fetched(ctx, reads);
    yield* committed(logOf(ctx), this.commit, isChanged);
    return reply;
  }

  /** What takes effect leaves its name beside its value. */
  *ask(asked: ComponentRequest, ctx: StoreContext<S>): Flow<ComponentResponse> {
    const { op, operation = '', token } = asked;
    const { key = operation, value = operation } = asked;
    const by = ctx.self.id;
    if (op === 'read') {
      const read = yield* this.read('get', ctx, (host) => found(this.engine.get(host, rowOf(key))));
      return { by, value: read.found ? read.value : null };
    }
    return yield* this.write('put', ctx, () => {
      const { memory, asked: before } = ctx.state;
      if (!isNew(memory, asked, { key, fencing: this.fencing }, ctx)) return { reply: { by }, changes: [] };
      const changes: EngineChange[] = [[rowOf(key), { value }]];
      const note: AskedRow = {
        key,
        ...(operation === '' ? {} : { operation }),
        ...(token === undefined ? {} : { token }),
      };
      if (operation !== '') {
        changes.push([operationRow(before + 1), { key, operation }]);
        if (before >= MOST_ASKED) changes.push([operationRow(before + 1 - MOST_ASKED), undefined]);
      }
      if (token !== undefined && token >= (memory?.tokens.get(key) ?? 0)) changes.push([tokenRow(key), { key, token }]);
      return { reply: { by }, changes, note };
    });
  }

  /** Takes the time of what has been read from disk since there were so many reads. */
  private *fetched(ctx: StoreContext<S>, before: number): Flow {
    const read = ctx.state.engine.reads - before;
    if (read > 0 && this.readTime > 0) yield* ctx.sleep(read * this.readTime);
  }

  private *begin(name: string, ctx: StoreContext<S>): Flow {
    ctx.count(name);
    if (this.service !== undefined) yield* ctx.work(this.service.sample(ctx.random));
    const { refused } = ctx.state.engine;
    if (refused !== undefined) throw reject('storage-refused', refused);
    while (!ctx.state.ready && !ctx.state.failed) yield* signalled(ctx, READY);
    refuseFailed(logOf(ctx));
  }

  /** Waits while the engine is too far behind. */
  private *room(ctx: StoreContext<S>): Flow {
    const begun = ctx.clock.monotonic;
    if (this.engine.pressure(ctx.state.engine) === 'slow') yield* ctx.sleep(this.slowBy);
    let counted = countStall(ctx, begun);
    while (this.engine.pressure(ctx.state.engine) === 'stop') {
      refuseFailed(logOf(ctx));
      yield* signalled(ctx, ROOM);
      counted = countStall(ctx, counted);
    }
    refuseFailed(logOf(ctx));
    if (counted > begun) ctx.observe('write stall', counted - begun);
  }

  /** What goes on in the background, for as long as the node lives and its disk syncs. */
  private *work(ctx: StoreContext<S>): Flow {
    const host = new NodeHost(ctx);
    const { refused } = host.state;
    if (refused !== undefined) return ctx.note(`refuses its disk: ${refused}`);
    while (!ctx.state.failed) {
      const work = ctx.state.ready ? this.engine.due(host) : this.engine.settle(host);
      if (work === undefined) {
        yield* signalled(ctx, DUE);
        continue;
      }
      const isDone = yield* this.through(work, ctx);
      if (isDone && !ctx.state.ready) {
        ctx.update((state) => void (state.ready = true));
        ctx.signal(READY);
      }
      ctx.signal(ROOM);
    }
    ctx.signal(READY);
    ctx.signal(ROOM);
  }

  /** False when the disk was full, or failed. */
  private *through(work: EngineWork, ctx: StoreContext<S>): Flow<boolean> {
    try {
      for (let next = work.next(); next.done !== true; next = work.next()) {
        if (next.value === 'sync') yield* flushed(logOf(ctx), this.commit);
        else yield* ctx.work(next.value * this.rowTime);
        ctx.signal(ROOM);
      }
      return true;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (!ctx.state.failed) yield* ctx.sleep(AGAIN);
      return false;
    }
  }
}

const logOf = (ctx: unknown): Context<CommitState> => ctx as Context<CommitState>;

/** A node as its engine sees it. Each operation makes one, and a literal with getters would cost a twentieth of a run. */
class NodeHost<S extends EngineState> implements EngineHost<S> {
  readonly disk: EngineDisk;
  readonly update: EngineHost<S>['update'];
  private readonly ctx: StoreContext<S>;

  constructor(ctx: StoreContext<S>) {
    this.ctx = ctx;
    this.disk = ctx.disk;
    this.update = (recipe) => counting(ctx, recipe);
  }

  get state(): S {
    return this.ctx.state.engine;
  }

  get now(): Micros {
    return this.ctx.clock.wall;
  }
}

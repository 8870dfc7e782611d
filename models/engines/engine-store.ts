/**
 * A single-node store with a pluggable storage engine. It implements the same protocols as `kvStore`, so the two are
 * interchangeable. The engine's work shows up as request latency.
 *
 * With `fsync` set to `always` or `group`, a response depends only on durable data, and the store is linearizable.
 * Writes stall while the engine's background work is too far behind. After a failed fsync the contents of the disk are
 * unknown, and a later fsync would not report the loss, so the store rejects all requests until it restarts.
 */
import {
  CallError,
  canonicalJson,
  checkOptions,
  compile,
  ConfigError,
  copyOf,
  defineModel,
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
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import type { ScanProtocol } from './scan-protocol.ts';
import { deadlineOf, workBefore, type DeadlineOptions } from '../storage/deadline-work.ts';
import type { KvFound, KvProtocol } from '../storage/kv-protocol.ts';
import { conflictOn, isConflict, withKeyLock } from '../storage/key-locks.ts';
import { isNew, memoryFrom, rememberRequest, type Memory } from '../storage/request-memory.ts';
import {
  committed,
  flushed,
  keepSynced,
  NO_COMMITS,
  rejectIfFailed,
  signalled,
  type CommitSettings,
  type CommitState,
} from './engine-commit.ts';
import { costsOf, countStall } from './engine-costs.ts';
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
import { NodeHost } from './node-host.ts';
import { readSentence, writeSentence } from '../base/sentences.ts';

export interface EngineStoreOptions<S extends EngineState> extends DeadlineOptions {
  /** The storage engine, such as `lsm()` or `btree()`. */
  readonly engine: StorageEngine<S>;
  /**
   * When a write is acknowledged. `always`: after its own fsync. `group`: after an fsync that it may share with other
   * writes (group commit). `interval`: immediately, with a periodic fsync (see `every`). `never`: immediately, without
   * fsync.
   * @defaultValue `'group'`
   */
  readonly fsync?: 'always' | 'group' | 'interval' | 'never';
  /**
   * How long a group commit waits for more writes, like PostgreSQL's `commit_delay`.
   * @defaultValue `0`
   */
  readonly groupDelay?: Duration;
  /**
   * The number of other waiting requests at which `groupDelay` applies, like PostgreSQL's `commit_siblings`.
   * @defaultValue `5`
   */
  readonly siblings?: number;
  /**
   * The time between fsyncs with `fsync: 'interval'`.
   * @defaultValue `'200ms'`
   */
  readonly every?: Duration;
  /**
   * The reaction to a failed fsync. `stop` rejects requests until a restart. `retry` syncs again and trusts the result,
   * which can lose data.
   * @defaultValue `'stop'`
   */
  readonly afterFailedSync?: 'stop' | 'retry';
  /**
   * The CPU time of one operation.
   * @defaultValue No CPU time.
   */
  readonly serviceTime?: Distribution;
  /**
   * The CPU time to compact or write one row or page in the background.
   * @defaultValue `'1us'`
   */
  readonly rowTime?: Duration;
  /**
   * The time to read a block or page that is not cached.
   * @defaultValue `0`
   */
  readonly readTime?: Duration;
  /**
   * The delay added to each write while the engine is throttling writes.
   * @defaultValue `'1ms'`
   */
  readonly slowBy?: Duration;
  /**
   * Whether to reject writes that carry the fencing token of an earlier lock holder.
   * @defaultValue `false`
   */
  readonly fencing?: boolean;
  /**
   * The role of the node.
   * @defaultValue `'store'`
   */
  readonly role?: string;
}

const ENGINE_STORE_OPTIONS: OptionFields<EngineStoreOptions<EngineState>> = {
  engine: 'a storage engine, such as lsm()',
  fsync: true,
  groupDelay: true,
  siblings: true,
  every: true,
  afterFailedSync: true,
  serviceTime: true,
  rowTime: true,
  readTime: true,
  slowBy: true,
  fencing: true,
  dropExpired: true,
  role: true,
};

export interface EngineStoreState<S extends EngineState = EngineState> extends CommitState {
  engine: S;
  /** Whether recovery has prepared the disk for writes since the last start. */
  ready: boolean;
  /** The idempotency keys and fencing tokens seen so far. Absent until there is one. */
  memory?: Memory;
  /** The number of idempotency keys recorded so far. */
  asked: number;
}

type StoreContext<S extends EngineState> = Context<EngineStoreState<S>>;

const READY = 'the engine is ready';
const DUE = 'work is due';
const ROOM = 'there is room';
/** The delay before background work is retried after the disk was full. */
const AGAIN = ms(500);
/** The maximum number of idempotency keys that the store remembers. */
const MAX_IDEMPOTENCY_KEYS = 10_000;

/** The disk of a node that starts for the first time. */
export const EMPTY_DISK: Pick<EngineDisk, 'read' | 'log' | 'damage'> = {
  read: () => undefined,
  log: () => [],
  damage: () => [],
};

/**
 * Creates a single-node key-value store on a storage engine such as an LSM tree or a B+ tree, with a WAL and group
 * commit.
 *
 * Counters: `get`, `put`, `cas`, `add`, `remove`, `scan`, `removeRange`. Histogram: `write stall`, in µs. The run
 * summary shows write, read and space amplification, and the total seconds of write stalls.
 */
export function engineStore<S extends EngineState>(
  options: EngineStoreOptions<S>,
): Actor<EngineStoreState<S>, KvProtocol & ComponentProtocol & ScanProtocol> {
  checkOptions(options, ENGINE_STORE_OPTIONS, 'engineStore');
  const { engine } = options;
  const store = new EngineServer(options);
  const fresh = (disk: Pick<EngineDisk, 'read' | 'log' | 'damage'>): EngineStoreState<S> => {
    const state = engine.recovered(disk);
    const initial = { ...NO_COMMITS, engine: state, ready: false, asked: 0 };
    try {
      return { ...initial, ...askedBefore(engine, state, disk as EngineDisk) };
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      return { ...initial, engine: { ...state, refused: error.message } };
    }
  };
  return defineModel<EngineStoreState<S>, KvProtocol & ComponentProtocol & ScanProtocol>({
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
    optionalFlows: {
      ask: (asked, ctx) => withKeyLock(asked, () => store.ask(asked, ctx), ctx),
      scan: (range, ctx) =>
        store.read('scan', ctx, (host) => ({
          rows: engine.scan(host, rowsWithin(range)).map(([row, value]) => [row.slice(1), found(value).value] as const),
        })),
      removeRange: (range, ctx) =>
        store.write('removeRange', ctx, () => ({ reply: undefined, changes: [], removes: keysWithin(range) })),
    },
  });
}

/** User keys, idempotency keys and fencing tokens share one key space, each with its own prefix. */
const rowOf = (key: string): string => `k${key}`;
const operationRow = (n: number): string => `o${String(n).padStart(12, '0')}`;
const tokenRow = (key: string): string => `t${key}`;

/** Maps a range of user keys to a range of engine keys. */
const keysWithin = ({ from = '', before }: RowRange): RowRange => ({
  from: rowOf(from),
  before: before === undefined ? 'l' : rowOf(before),
});

function rowsWithin({ from, before, most, ...rest }: ScanRange): ScanRange {
  const range = {
    ...rest,
    ...keysWithin({ ...(from !== undefined && { from }), ...(before !== undefined && { before }) }),
  };
  return most === undefined ? range : { ...range, most: wholeNumber(most, 'scan.most', { min: 0 }) };
}

/** Unwraps a stored value. Values are wrapped because a client may store undefined. */
function found(row: unknown): KvFound {
  return row === undefined ? { found: false } : { found: true, value: copyOf((row as { value: unknown }).value) };
}

/** Returns the value of every user key, or undefined if the engine cannot read its disk. */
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
  for (const [, row] of [...operations, ...tokens]) rememberRequest(memory, row as AskedRow);
  return { memory, asked: Number(operations.at(-1)?.[0].slice(1) ?? 0) };
}

interface Written<R> {
  readonly reply: R;
  readonly changes: readonly EngineChange[];
  /** A key range to delete before the changes are applied. */
  readonly removes?: RowRange;
  /** The idempotency key and fencing token to remember. */
  readonly note?: AskedRow;
}

/** The protocol-independent behaviour of a store. It holds only options, no state. */
export class EngineServer<S extends EngineState> {
  private readonly engine: StorageEngine<S>;
  private readonly commit: CommitSettings;
  private readonly serviceTime: Sampler | undefined;
  private readonly rowTime: Micros;
  private readonly readTime: Micros;
  private readonly slowBy: Micros;
  private readonly fencing: boolean;
  private readonly dropExpired: boolean;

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
      siblings: wholeNumber(siblings, `${where}.siblings`, { min: 0 }),
      every: numberWithin(timeOf('every', ms(200)), `${where}.every`, { above: 0 }),
      afterFailedSync: oneOf(afterFailedSync, ['stop', 'retry'], `${where}.afterFailedSync`),
    };
    this.serviceTime =
      options.serviceTime === undefined ? undefined : compile(options.serviceTime, `${where}.serviceTime`);
    this.rowTime = timeOf('rowTime', us(1));
    this.readTime = timeOf('readTime', 0);
    this.slowBy = timeOf('slowBy', ms(1));
    this.fencing = options.fencing ?? false;
    this.dropExpired = options.dropExpired ?? false;
  }

  start(ctx: StoreContext<S>): void {
    ctx.spawn(this.work(ctx));
    if (this.commit.fsync === 'interval') ctx.spawn(keepSynced(logOf(ctx), this.commit));
  }

  *read<R>(name: string, ctx: StoreContext<S>, act: (host: EngineHost<S>) => R, deadline = Infinity): Flow<R> {
    yield* this.begin(name, deadline, ctx);
    const { reads } = ctx.state.engine;
    const reply = act(new NodeHost(ctx));
    if (this.readTime > 0) yield* this.fetched(ctx, reads);
    yield* committed(logOf(ctx), this.commit, false);
    return reply;
  }

  /** Runs `act` as an atomic read-modify-write, and commits its changes. */
  *write<R>(
    name: string,
    ctx: StoreContext<S>,
    act: (host: EngineHost<S>) => Written<R>,
    deadline = Infinity,
  ): Flow<R> {
    yield* this.begin(name, deadline, ctx);
    if (this.engine.pressure(ctx.state.engine) !== 'none') yield* this.capacity(ctx);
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
        rememberRequest((state.memory ??= memoryFrom()), note);
        if (note.operation !== undefined) state.asked++;
      });
      if (this.engine.due(host) !== undefined) ctx.signal(DUE);
    }
    if (this.readTime > 0) yield* this.fetched(ctx, reads);
    yield* committed(logOf(ctx), this.commit, isChanged);
    return reply;
  }

  /** Handles a generic component request. A write stores its idempotency key atomically with its value. */
  *ask(asked: ComponentRequest, ctx: StoreContext<S>): Flow<ComponentResponse> {
    const { op, operation = '', token } = asked;
    const { key = operation, value = operation } = asked;
    const by = ctx.self.id;
    const deadline = deadlineOf(asked, this.dropExpired, ctx);
    if (op === 'read') {
      const read = yield* this.read('get', ctx, (host) => found(this.engine.get(host, rowOf(key))), deadline);
      ctx.narrator?.say(readSentence(key, read.value, ctx));
      return { by, value: read.found ? read.value : null };
    }
    const put = (host: EngineHost<S>): Written<ComponentResponse> => {
      const { memory, asked: before } = ctx.state;
      if (!isNew(memory, asked, { key, fencing: this.fencing }, ctx)) return { reply: { by }, changes: [] };
      if (asked.ifUnchanged && isConflict(asked, found(this.engine.get(host, rowOf(key))).value))
        throw conflictOn(key, ctx);
      const changes: EngineChange[] = [[rowOf(key), { value }]];
      const note: AskedRow = {
        key,
        ...(operation === '' ? {} : { operation }),
        ...(token === undefined ? {} : { token }),
      };
      if (operation !== '') {
        changes.push([operationRow(before + 1), { key, operation }]);
        if (before >= MAX_IDEMPOTENCY_KEYS) changes.push([operationRow(before + 1 - MAX_IDEMPOTENCY_KEYS), undefined]);
      }
      if (token !== undefined && token >= (memory?.tokens.get(key) ?? 0)) changes.push([tokenRow(key), { key, token }]);
      ctx.narrator?.say(writeSentence(key, value, ctx));
      return { reply: { by }, changes, note };
    };
    return yield* this.write('put', ctx, put, deadline);
  }

  /** Waits for the disk reads that happened since the read counter was at `before`. */
  private *fetched(ctx: StoreContext<S>, before: number): Flow {
    const read = ctx.state.engine.reads - before;
    if (read > 0) yield* ctx.sleep(read * this.readTime);
  }

  private *begin(name: string, deadline: Micros, ctx: StoreContext<S>): Flow {
    ctx.count(name);
    if (this.serviceTime !== undefined) yield* workBefore(deadline, this.serviceTime, ctx);
    const { refused } = ctx.state.engine;
    if (refused !== undefined) throw reject('storage-refused', refused);
    while (!ctx.state.ready && !ctx.state.failed) yield* signalled(ctx, READY);
    rejectIfFailed(logOf(ctx));
  }

  /** Applies backpressure: waits while the engine's background work is too far behind. */
  private *capacity(ctx: StoreContext<S>): Flow {
    const begun = ctx.clock.monotonic;
    if (this.engine.pressure(ctx.state.engine) === 'slow') yield* ctx.sleep(this.slowBy);
    let counted = countStall(ctx, begun);
    while (this.engine.pressure(ctx.state.engine) === 'stop') {
      rejectIfFailed(logOf(ctx));
      yield* signalled(ctx, ROOM);
      counted = countStall(ctx, counted);
    }
    rejectIfFailed(logOf(ctx));
    if (counted > begun) ctx.observe('write stall', counted - begun);
  }

  /** Runs the engine's background work until the node stops or an fsync fails. */
  private *work(ctx: StoreContext<S>): Flow {
    const host = new NodeHost(ctx);
    const { refused } = host.state;
    if (refused !== undefined) return ctx.note(`recovery failed: ${refused}`);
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

  /** Runs one background task. Returns false if the disk was full or failed. */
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

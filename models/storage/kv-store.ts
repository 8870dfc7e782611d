/**
 * A single-node key-value store with an in-memory table and a write-ahead log.
 *
 * With `fsync: 'always'`, the store only responds once the data behind the response is durable. A write waits for its
 * own record, and a read waits for the writes that it has seen. Every acknowledged operation therefore survives every
 * crash, and the store is linearizable. With `'never'`, it responds immediately, and a crash loses unsynced writes.
 *
 * After a failed fsync the contents of the disk are unknown, and a second fsync would not report the loss
 * ("fsyncgate"). The store therefore rejects all requests until it has restarted and replayed its log, as PostgreSQL
 * has done since 2018.
 *
 * The log is compacted when it grows. Generations alternate between two files, and each starts with a copy of the table
 * and a marker that holds its size. Recovery uses the newest generation with a valid marker. Losing an unsynced record
 * from the middle of the log is harmless, because it was never acknowledged.
 *
 * For generic `ask` requests, the store logs recent idempotency keys together with their writes, so that a late retry
 * cannot overwrite newer data. With `fencing`, it rejects a write whose fencing token is lower than the highest seen
 * for that key.
 */
import {
  CallError,
  canonicalJson,
  checkOptions,
  compile,
  copyOf,
  defineModel,
  oneOf,
  reject,
  wholeNumber,
  type OptionFields,
  type Actor,
  type Context,
  type DiskView,
  type Distribution,
  type Flow,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { deadlineOf, workBefore, type DeadlineOptions } from './deadline-work.ts';
import { conflictOn, isConflict, withKeyLock } from './key-locks.ts';
import { isNew, memoryFrom, rememberRequest, recordOf, type Memory, type MemoryRecord } from './request-memory.ts';
import type { KvFound, KvProtocol, KvValue } from './kv-protocol.ts';
import { readSentence, writeSentence } from '../base/sentences.ts';

export interface KvStoreOptions extends DeadlineOptions {
  /**
   * Whether the store syncs its log before it responds. With `never`, a crash can lose acknowledged writes.
   * @defaultValue `'always'`
   */
  readonly fsync?: 'always' | 'never';
  /**
   * The CPU time of one operation.
   * @defaultValue No CPU time.
   */
  readonly serviceTime?: Distribution;
  /**
   * The log is compacted when its records exceed the number of keys by this many. At least 1.
   * @defaultValue `10_000`
   */
  readonly compactAfter?: number;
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

const KV_STORE_OPTIONS: OptionFields<KvStoreOptions> = {
  fsync: true,
  serviceTime: true,
  compactAfter: true,
  fencing: true,
  dropExpired: true,
  role: true,
};

export interface KvStoreProtocol extends KvProtocol, ComponentProtocol {}

export interface KvStoreState {
  values: Map<string, KvValue>;
  /** The number of log compactions so far. Its parity selects the log file. */
  generation: number;
  /** Whether the previous log file has not been durably deleted yet. */
  compacting: boolean;
  /** The number of records in the current log file. */
  records: number;
  /** Whether an fsync has failed. The store then rejects requests until it restarts. */
  failed: boolean;
  /** The idempotency keys and fencing tokens seen so far. Absent until there is one. */
  memory?: Memory;
}

/** A log record. An absent value means that the key was deleted. */
interface LogRecord {
  readonly key: string;
  readonly value?: KvValue;
  /** The idempotency key of the write. `token` is its fencing token. */
  readonly operation?: string;
  readonly token?: number;
}

/** The marker that ends the copy of the table at the start of a generation. */
interface Mark {
  readonly generation: number;
  readonly copied: number;
  readonly memory?: MemoryRecord;
}

type StoreContext = Context<KvStoreState>;

/**
 * Creates a single-node key-value store with a write-ahead log (WAL), idempotency keys and optional fencing.
 *
 * Counters: `get`, `put`, `cas`, `add`, `remove`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function kvStore(options: KvStoreOptions = {}): Actor<KvStoreState, KvStoreProtocol> {
  checkOptions(options, KV_STORE_OPTIONS, 'store');
  const store = new KvTable(options);
  return defineModel<KvStoreState, KvStoreProtocol>({
    role: options.role ?? 'store',
    vocabulary: { state: ['values', 'failed'] },
    init: () => ({ values: new Map(), generation: 0, compacting: false, records: 0, failed: false }),
    recover: (disk) => recovered(disk),
    start(state, ctx) {
      // Truncate a torn record, because it would hide the records appended after it.
      if (ctx.disk.damage().length > 0)
        for (const name of [logName(0), logName(1)]) ctx.disk.truncate(name, ctx.disk.log(name).length);
      if (state.compacting) ctx.spawn(dropOther(ctx, state.generation));
    },
    on: { health: () => ({ ok: true }) },
    flows: {
      get: ({ key }, ctx) => store.serve('get', ctx, (state) => found(state, key, ctx)),
      put: ({ key, value }, ctx) =>
        store.serve('put', ctx, (state) => {
          store.write(state, ctx, key, value);
          return {};
        }),
      cas: ({ key, from, to }, ctx) =>
        store.serve('cas', ctx, (state) => {
          const swapped = canonicalJson(state.values.get(key) ?? null) === canonicalJson(from ?? null);
          if (swapped) store.write(state, ctx, key, to);
          return { swapped };
        }),
      add: ({ key, by }, ctx) =>
        store.serve('add', ctx, (state) => {
          const before = state.values.get(key) ?? 0;
          if (typeof before !== 'number') throw reject('not-a-number', `${key} holds ${canonicalJson(before)}`);
          store.write(state, ctx, key, before + by);
          return { value: before + by };
        }),
      remove: ({ key }, ctx) =>
        store.serve('remove', ctx, (state) => {
          if (state.values.has(key)) store.write(state, ctx, key, undefined);
          return {};
        }),
    },
    optionalFlows: { ask: (asked, ctx) => withKeyLock(asked, () => store.ask(asked, ctx), ctx) },
  });
}

function found({ values }: KvStoreState, key: string, ctx: StoreContext): KvFound {
  ctx.narrator?.say(readSentence(key, values.get(key), ctx));
  return values.has(key) ? { found: true, value: copyOf(values.get(key)) } : { found: false };
}

/** The behaviour of a store. It holds only options, no state. */
class KvTable {
  private readonly durable: boolean;
  private readonly serviceTime: Sampler | undefined;
  private readonly compactAfter: number;
  private readonly fencing: boolean;
  private readonly dropExpired: boolean;

  constructor(options: KvStoreOptions) {
    const { fsync = 'always', compactAfter = 10_000 } = options;
    oneOf(fsync, ['always', 'never'], 'store.fsync');
    wholeNumber(compactAfter, 'store.compactAfter');
    this.durable = fsync === 'always';
    this.serviceTime =
      options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'store.serviceTime');
    this.compactAfter = compactAfter;
    this.fencing = options.fencing ?? false;
    this.dropExpired = options.dropExpired ?? false;
  }

  /** Handles a generic component request. A write logs its idempotency key together with its value. */
  *ask(asked: ComponentRequest, ctx: StoreContext): Flow<ComponentResponse> {
    const { op, operation = '', token } = asked;
    const { key = operation, value = operation } = asked;
    const by = ctx.self.id;
    const deadline = deadlineOf(asked, this.dropExpired, ctx);
    if (op === 'read') {
      const read = yield* this.serve('get', ctx, (state) => found(state, key, ctx), deadline);
      return { by, value: read.found ? read.value : null };
    }
    const put = (state: KvStoreState): void => {
      if (!isNew(state.memory, asked, { key, fencing: this.fencing }, ctx)) return;
      if (isConflict(asked, state.values.get(key))) throw conflictOn(key, ctx);
      const named = operation === '' ? {} : { operation };
      this.write(state, ctx, key, value, token === undefined ? named : { ...named, token });
    };
    yield* this.serve('put', ctx, put, deadline);
    return { by };
  }

  *serve<R>(name: string, ctx: StoreContext, act: (state: KvStoreState) => R, deadline = Infinity): Flow<R> {
    ctx.count(name);
    if (this.serviceTime !== undefined) yield* workBefore(deadline, this.serviceTime, ctx);
    if (ctx.state.failed) throw reject('storage-failed', `the disk of ${ctx.self.id} failed to sync: restart it`);
    const reply = ctx.update(act);
    if (this.durable && ctx.disk.unsynced > 0) yield* this.synced(ctx);
    return reply;
  }

  private *synced(ctx: StoreContext): Flow {
    try {
      yield* ctx.disk.fsync();
    } catch (error) {
      if (error instanceof CallError && error.code === 'fsync-failed') ctx.update((state) => (state.failed = true));
      throw error;
    }
  }

  /**
   * Logs a write before applying it, so that a full disk leaves the state unchanged. An undefined `value` deletes the
   * key.
   */
  write(
    state: KvStoreState,
    ctx: StoreContext,
    key: string,
    value: KvValue,
    asked: Pick<LogRecord, 'operation' | 'token'> = {},
  ): void {
    const record: LogRecord = value === undefined ? { key } : { key, value, ...asked };
    ctx.disk.append(logName(state.generation), record);
    ctx.narrator?.say(writeSentence(key, value, ctx) + (this.durable ? '' : ' and acknowledges it without fsync'));
    remember(state, record);
    state.records++;
    if (value === undefined) state.values.delete(key);
    else state.values.set(key, value);
    if (!state.compacting && state.records > state.values.size + this.compactAfter) compact(state, ctx);
  }
}

/** Remembers the idempotency key and fencing token of a record that was just written or replayed. */
function remember(state: Pick<KvStoreState, 'memory'>, record: LogRecord): void {
  if (record.operation === undefined && record.token === undefined) return;
  rememberRequest((state.memory ??= memoryFrom()), record);
}

const logName = (generation: number): string => `log-${generation % 2}`;

function compact(state: KvStoreState, ctx: StoreContext): void {
  state.generation++;
  state.compacting = true;
  const name = logName(state.generation);
  for (const [key, value] of state.values) ctx.disk.append(name, { key, value });
  const { generation, values, memory } = state;
  ctx.disk.append(name, {
    generation,
    copied: values.size,
    ...(memory === undefined ? {} : { memory: recordOf(memory) }),
  } satisfies Mark);
  state.records = state.values.size;
  ctx.spawn(dropOther(ctx, state.generation));
}

/**
 * Deletes the previous generation once the new one is durable. Its file is only reused once the deletion is durable
 * too.
 */
function* dropOther(ctx: StoreContext, generation: number): Flow {
  try {
    yield* ctx.disk.fsync();
    ctx.disk.remove(logName(generation + 1));
    yield* ctx.disk.fsync();
  } catch {
    return; // Both files remain, and the next recovery picks one.
  }
  ctx.update((state) => (state.compacting = false));
}

function recovered(disk: DiskView): KvStoreState {
  const logs = [disk.log<LogRecord | Mark>(logName(0)), disk.log<LogRecord | Mark>(logName(1))] as const;
  // Generation 0 has no marker. It is used unless a later generation is complete.
  let best: readonly (LogRecord | Mark)[] = logs[0];
  let generation = 0;
  for (const log of logs) {
    const at = log.findIndex((record) => 'copied' in record);
    const mark = log[at] as Mark | undefined;
    if (mark !== undefined && mark.copied === at && mark.generation > generation) {
      best = log;
      generation = mark.generation;
    }
  }
  const values = new Map<string, KvValue>();
  const asked: Pick<KvStoreState, 'memory'> = {};
  for (const record of best) {
    if ('copied' in record) {
      if (record.memory !== undefined) asked.memory = memoryFrom(record.memory);
      continue;
    }
    remember(asked, record);
    if (record.value === undefined) values.delete(record.key);
    else values.set(record.key, record.value);
  }
  const compacting = (best === logs[0] ? logs[1] : logs[0]).length > 0;
  return { values, generation, compacting, records: best.length, failed: false, ...asked };
}

/**
 * Clients of a replicated key-value store. Each client sends one operation at a time, records it in the history, and
 * pauses before the next.
 *
 * A `KvStore` adapter decides how an operation is performed, for example by calling the primary or a quorum of
 * replicas. Every written value is unique, so a checker can tell which write a read observed. An operation with an
 * unknown outcome is recorded as `info`, never as `fail`.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  parseDuration,
  checkFraction,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type QuorumUsed,
} from '../../sim/internal.ts';
import { sequentialLoop } from '../base/sequential-loop.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import type { Change, StoredValue } from './command.ts';

export interface KvClientState {
  /** The client's session id, which changes after a crash. */
  session: string;
  /** The number of updates started in this session. */
  issued: number;
  /** The index, in the store's node list, of the node to try first. */
  target: number;
  /**
   * The time on the client's monotonic clock until which it asks followers to forward its requests to the leader. If
   * unset, it does not ask.
   */
  passOnUntil?: Micros;
  /** The highest stamp counter that the client has used or seen, for stores that order writes by client stamps. */
  counter: number;
  /** The number of successful operations. */
  succeeded: number;
  /** The quorums that the client's operations used, for quorum-based stores. */
  quorums: QuorumUsed[];
}

/** The actor context in which the flows of a `KvStore` run. */
export type KvClientContext = Context<KvClientState>;

/** The result of a successful store operation. */
export interface KvResult {
  /** The value read, or undefined for an update. */
  readonly value?: StoredValue | null;
  /**
   * False if a compare-and-set found a different value.
   * @defaultValue `true`
   */
  readonly applied?: boolean;
  /** The node that responded, if it was a single node. */
  readonly by?: NodeRef;
}

/** A client-side adapter for a key-value store. Its flows run on the client's node and fail with CallError. */
export interface KvStore {
  read(key: string, operation: number, ctx: KvClientContext): Flow<KvResult>;
  /**
   * Performs an update. Every call counts as a separate update. A caller that increments `issued` itself passes the
   * sequence number as `seq`; otherwise the store increments `issued`.
   */
  update(change: Change, operation: number, ctx: KvClientContext, seq?: number): Flow<KvResult>;
}

/**
 * Returns the session and sequence number that identify an update, so that it is applied once however often it is sent.
 */
export const updateId = (ctx: KvClientContext, seq?: number): { readonly session: string; readonly seq: number } => ({
  session: ctx.state.session,
  seq: seq ?? ctx.update((state) => ++state.issued),
});

export interface KvClientOptions {
  /** The adapter for the store under test, such as `primaryStore(…)`. */
  readonly store: KvStore;
  /**
   * The keys to choose from, with equal probability.
   * @defaultValue `['x']`
   */
  readonly keys?: readonly string[];
  /**
   * The fraction of operations that are reads, from 0 to 1.
   * @defaultValue `0.5`
   */
  readonly reads?: number;
  /**
   * The fraction of updates that are compare-and-set instead of writes, from 0 to 1.
   * @defaultValue `0`
   */
  readonly cas?: number;
  /**
   * Whether updates add an element to a set instead of writing a register.
   * @defaultValue `false`
   */
  readonly sets?: boolean;
  /**
   * Returns the change for the next update, overriding `cas` and `sets`. `value` is a unique value, and `known` is the
   * last value read from the key.
   */
  readonly change?: (key: string, value: string, known: StoredValue | null, ctx: KvClientContext) => Change;
  /**
   * The think time between operations.
   * @defaultValue Exponential with a mean of 20 ms.
   */
  readonly think?: Distribution;
  /**
   * The earliest start time of the first operation.
   * @defaultValue `0`
   */
  readonly from?: Duration;
  /**
   * The time on the client's clock after which it starts no more operations.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
  /**
   * The total number of operations, 0 or more.
   * @defaultValue `Infinity`
   */
  readonly operations?: number;
}

const KV_CLIENT_OPTIONS: OptionFields<KvClientOptions> = {
  store: 'a store, such as primaryStore(…)',
  keys: true,
  reads: true,
  cas: true,
  sets: true,
  change: true,
  think: true,
  from: true,
  until: true,
  operations: true,
};

/**
 * Creates a closed-loop client that reads and updates a key-value store and records the history for consistency checks.
 * @throws ConfigError if an option is invalid.
 */
export function kvClient(options: KvClientOptions): Actor<KvClientState, Record<never, never>> {
  checkOptions(options, KV_CLIENT_OPTIONS, 'kvClient');
  const settings = settingsOf(options);
  return defineModel<KvClientState, Record<never, never>>({
    role: 'client',
    init: (ctx) => newSession(ctx.self.id),
    // After a crash the client does not know what it had sent, so it starts a new session.
    recover: (_disk, ctx) => newSession(nextIncarnation(ctx)),
    start: (_state, ctx) => ctx.spawn(workload(settings, ctx)),
  });
}

const newSession = (session: string): KvClientState => ({
  session,
  issued: 0,
  target: 0,
  counter: 0,
  succeeded: 0,
  quorums: [],
});

function settingsOf(options: KvClientOptions) {
  const { store, keys = ['x'], reads = 0.5, cas = 0, sets = false, operations = Infinity, change } = options;
  if (keys.length === 0) throw new ConfigError('kvClient.keys', keys, 'at least one key');
  checkFraction(reads, 'kvClient.reads');
  checkFraction(cas, 'kvClient.cas');
  wholeNumber(operations, 'kvClient.operations', { min: 0, max: Infinity });
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'kvClient.until');
  const from = parseDuration(options.from ?? 0, 'kvClient.from');
  return {
    store,
    keys,
    reads,
    cas,
    sets,
    change,
    most: operations,
    from,
    until,
    pause: compile(options.think ?? exponential({ mean: ms(20) })),
  };
}

type Settings = ReturnType<typeof settingsOf>;

/** The values that a client has read last: of any key, and of each key. */
interface Known {
  last: StoredValue | null;
  readonly byKey: Map<string, StoredValue | null>;
}

function* workload(settings: Settings, ctx: KvClientContext): Flow {
  yield* ctx.sleep(settings.from);
  const known: Known = { last: null, byKey: new Map() };
  yield* sequentialLoop(settings, ctx, () => {
    const key = ctx.random.pick(settings.keys);
    const change: Change | undefined = ctx.random.chance(settings.reads)
      ? undefined
      : nextChange(key, settings.change === undefined ? known.last : (known.byKey.get(key) ?? null), settings, ctx);
    return perform(key, change, known, settings, ctx);
  });
}

function nextChange(
  key: string,
  known: StoredValue | null,
  { cas, sets, change }: Settings,
  ctx: KvClientContext,
): Change {
  const value = ctx.update((state) => `${state.session}.${++state.issued}`);
  if (change !== undefined) return change(key, value, known, ctx);
  if (sets) return { f: 'add', key, value };
  if (ctx.random.chance(cas) && !Array.isArray(known))
    return { f: 'cas', key, from: known as string | number | null, to: value };
  return { f: 'write', key, value };
}

function inputOf(change: Change): unknown {
  if (change.f === 'cas') return [change.from, change.to];
  return change.f === 'increment' ? change.by : change.value;
}

/** Performs one operation and records its invocation and completion. Adds the value read, if any, to `known`. */
function* perform(
  key: string,
  change: Change | undefined,
  known: Known,
  { store }: Settings,
  ctx: KvClientContext,
): Flow {
  const f = change?.f ?? 'read';
  const input = change === undefined ? undefined : inputOf(change);
  const id = ctx.invoked(input === undefined ? { f, key } : { f, key, input });
  try {
    const answer = yield* change === undefined
      ? store.read(key, id, ctx)
      : store.update(change, id, ctx, ctx.state.issued);
    if (answer.applied === false) {
      ctx.completed(id, 'fail', 'precondition-failed', answer.by);
      return;
    }
    ctx.completed(id, 'ok', answer.value, answer.by);
    ctx.update((state) => state.succeeded++);
    if (answer.value === undefined) return;
    known.last = answer.value;
    known.byKey.set(key, answer.value);
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    ctx.completed(id, error.definite ? 'fail' : 'info', error.code);
  }
}

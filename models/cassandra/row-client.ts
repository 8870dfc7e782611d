/**
 * A client of a Cassandra-style store. It reads and writes rows one operation at a time, each through a random
 * coordinator. Every written value is unique. Timestamps come from the coordinator or from the client; as in current
 * drivers, client timestamps increase even if the clock goes back.
 *
 * The history records a deletion as a write of null. An operation is `ok` if its consistency level was met, `fail` if
 * every attempt was definitely rejected, and `info` otherwise.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  byName,
} from '../../sim/internal.ts';
import { sequentialLoop } from '../base/sequential-loop.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import type { CassandraProtocol } from './cassandra-protocol.ts';
import { READ_LEVELS, WRITE_LEVELS, type ConsistencyLevel } from './consistency-level.ts';

export interface RowClientState {
  /** The client's identity, which changes after a crash. */
  session: string;
  /** The number of values generated so far. */
  issued: number;
  /** The latest timestamp that the client has used. */
  lastTimestamp: Micros;
  /** The client's last action on each row that it writes. */
  rows: Record<string, 'written' | 'deleted'>;
}

export interface RowClientOptions {
  /** The nodes that the client may use as coordinators. */
  readonly nodes: readonly NodeRef<CassandraProtocol>[];
  /** The keys of the rows to read. */
  readonly reads: readonly string[];
  /**
   * The keys of the rows to write. Each row should have only one writer.
   * @defaultValue No rows.
   */
  readonly writes?: readonly string[];
  /** The consistency level of reads. ANY is not allowed. */
  readonly readLevel: ConsistencyLevel;
  /** The consistency level of writes. */
  readonly writeLevel: ConsistencyLevel;
  /**
   * Whether the client or the coordinator assigns write timestamps.
   * @defaultValue `'client'`
   */
  readonly timestamps?: 'client' | 'coordinator';
  /**
   * Whether the client deletes each row after writing it, and then never writes it again.
   * @defaultValue `false`
   */
  readonly deletes?: boolean;
  /**
   * The timeout for each attempt. It must be positive.
   * @defaultValue `'600ms'`
   */
  readonly timeout?: Duration;
  /**
   * The think time between operations.
   * @defaultValue Exponential with a mean of 80 ms.
   */
  readonly think?: Distribution;
  /**
   * The time on the client's clock after which it starts no more operations.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const ROW_CLIENT_OPTIONS: OptionFields<RowClientOptions> = {
  nodes: 'a list of nodes',
  reads: 'a list of rows',
  writes: true,
  readLevel: 'a consistency level',
  writeLevel: 'a consistency level',
  timestamps: true,
  deletes: true,
  timeout: true,
  think: true,
  until: true,
};

/** The maximum number of nodes tried for one operation. */
const ATTEMPTS = 3;

type Settings = RowClientOptions &
  Required<Pick<RowClientOptions, 'writes' | 'timestamps' | 'deletes'>> & { readonly deadline: Micros };
type RowClientContext = Context<RowClientState>;

/**
 * Creates a client that reads, writes and deletes rows of a Cassandra-style store at given consistency levels, and
 * records the history.
 * @throws ConfigError if an option is invalid.
 */
export function rowClient(options: RowClientOptions): Actor<RowClientState, Record<never, never>> {
  checkOptions(options, ROW_CLIENT_OPTIONS, 'rowClient');
  const deadline = parsePeriod(options.timeout ?? ms(600), 'rowClient.timeout');
  const settings: Settings = { writes: [], timestamps: 'client', deletes: false, ...options, deadline };
  if (options.nodes.length === 0) throw new ConfigError('rowClient.nodes', options.nodes, 'at least one node');
  if (options.reads.length === 0) throw new ConfigError('rowClient.reads', options.reads, 'at least one row');
  checkLevels(options);
  oneOf(settings.timestamps, ['client', 'coordinator'], 'rowClient.timestamps');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'rowClient.until');
  const pause = compile(options.think ?? exponential({ mean: ms(80) }));
  const begin = (session: string): RowClientState => ({ session, issued: 0, lastTimestamp: 0, rows: byName() });
  return defineModel<RowClientState, Record<never, never>>({
    role: 'client',
    init: (ctx) => begin(ctx.self.id),
    recover: (_disk, ctx) => begin(nextIncarnation(ctx)),
    start: (_state, ctx) => ctx.spawn(sequentialLoop({ pause, until }, ctx, () => next(settings, ctx))),
  });
}

function checkLevels({ readLevel, writeLevel }: RowClientOptions): void {
  if (readLevel === 'ANY')
    throw new ConfigError('rowClient.readLevel', readLevel, 'a level for reads: ANY is for writes');
  oneOf(readLevel, READ_LEVELS, 'rowClient.readLevel');
  oneOf(writeLevel, WRITE_LEVELS, 'rowClient.writeLevel');
}

/**
 * Performs a write or a read with equal probability. It reads if the client has no rows to write or the chosen row is
 * deleted.
 */
function* next(settings: Settings, ctx: RowClientContext): Flow {
  if (settings.writes.length > 0 && ctx.random.chance(0.5)) {
    const key = ctx.random.pick(settings.writes);
    if (ctx.state.rows[key] !== 'deleted') return yield* change(key, settings, ctx);
  }
  const key = ctx.random.pick(settings.reads);
  const id = ctx.invoked({ f: 'read', key });
  yield* perform(id, settings, ctx, function* reading(node) {
    return (yield* ctx.call(node, 'read', { key, level: settings.readLevel }, { timeout: settings.deadline })).value;
  });
}

function* change(key: string, settings: Settings, ctx: RowClientContext): Flow {
  const { writeLevel: level, deletes, timestamps, deadline } = settings;
  const isDeletion = deletes && ctx.state.rows[key] === 'written';
  const wall = ctx.clock.wall;
  const { value, timestamp } = ctx.update((state) => {
    state.lastTimestamp = Math.max(wall, state.lastTimestamp + 1);
    if (!isDeletion) state.rows[key] = 'written';
    return { value: isDeletion ? null : `${state.session}.${++state.issued}`, timestamp: state.lastTimestamp };
  });
  const request = { key, value, level };
  const id = ctx.invoked({ f: 'write', key, input: value });
  const asked = timestamps === 'client' ? { ...request, timestamp } : request;
  const done = yield* perform(id, settings, ctx, function* writing(node) {
    yield* ctx.call(node, 'write', asked, { timeout: deadline });
    return undefined;
  });
  // A deletion that may have failed is retried the next time the row is chosen.
  if (done && isDeletion) ctx.update((state) => void (state.rows[key] = 'deleted'));
}

/** Tries the operation on one node after another. Returns whether it succeeded. */
function* perform(
  id: number,
  { nodes }: Settings,
  ctx: RowClientContext,
  ask: (node: NodeRef<CassandraProtocol>) => Flow<unknown>,
): Flow<boolean> {
  let definite = true;
  for (const [tried, node] of ctx.random.shuffle(nodes).entries()) {
    try {
      ctx.completed(id, 'ok', yield* ask(node), node);
      return true;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      definite &&= error.definite;
      if (tried + 1 < Math.min(ATTEMPTS, nodes.length)) continue;
      ctx.completed(id, definite ? 'fail' : 'info', error.code);
    }
    break;
  }
  return false;
}

/**
 * A transactional store with a primary and replicas, like PostgreSQL with streaming replication. Each commit is one entry of the replicated
 * log (replication/primary-replica.ts), so it survives a failover as a whole or not at all. Only the primary runs transactions. A new primary
 * rebuilds its rows from its log, and the transactions that were open on the old one are lost.
 *
 * A replica rejects transactions with `not-primary`. It forwards `ask` to the primary, except for the reads that `readFrom` lets it serve
 * (replication/standby.ts).
 */
import { checkOptions, ConfigError, copyOf, defineModel, oneOf, reject } from '../../sim/internal.ts';
import type { Actor, Context, Flow, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ComponentRequest, ComponentResponse } from '../base/component-request.ts';
import { ownEntriesDurable } from '../replication/election.ts';
import { shipNew } from '../replication/log-shipping.ts';
import { mustBePrimary, mustBeWritable, untilReadable, untilReplicated } from '../replication/primary-waits.ts';
import { replicaHandlers } from '../replication/replica-handlers.ts';
import {
  replicaSettings,
  type FailoverPolicy,
  type PrimaryReplicaOptions,
  type ReplicaSettings,
  type ReplicationProtocol,
} from '../replication/replica-protocol.ts';
import { PROGRESS } from '../replication/replica-role.ts';
import {
  freshState,
  recoveredState,
  type LogEntry,
  type ReplicaContext,
  type ReplicaState,
} from '../replication/replica-state.ts';
import { appendCommand } from '../replication/replicated-log.ts';
import { requestDispatcher } from '../replication/request-dispatch.ts';
import { readStandby } from '../replication/standby.ts';
import { onConnection } from '../storage/connection-limit.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import {
  TRANSACTION_MESSAGES,
  type CommitRecord,
  type ChangesRequest,
  type TransactionalStoreProtocol,
} from './store-protocol.ts';
import type { StoreContext, TransactionalStoreState } from './store-state.ts';
import { isolationState } from './table-state.ts';
import {
  TRANSACTION_OPTIONS,
  TransactionExecutor,
  transactionHandlers,
  type CommitLog,
  type TransactionOptions,
} from './transaction-executor.ts';
import type { Rows } from './transaction-table.ts';
import { replicaVocabulary } from '../replication/replica-wording.ts';

/** The messages of a replicated database: transactions and replication. */
export interface ReplicatedDatabaseProtocol extends TransactionalStoreProtocol, ReplicationProtocol {}

export interface ReplicatedDatabaseOptions
  extends
    TransactionOptions,
    Pick<
      PrimaryReplicaOptions,
      | 'replication'
      | 'lag'
      | 'onReplicaLoss'
      | 'semiSyncTimeout'
      | 'maxWait'
      | 'readFrom'
      | 'applyTime'
      | 'primaryAfterWrite'
      | 'lease'
      | 'electionTimeout'
      | 'replicaTimeout'
      | 'startsAtOnce'
    > {
  /**
   * All nodes of the group, without duplicates. The first one starts as the primary, and a `failoverOperator` promotes
   * its successors.
   */
  readonly nodes: readonly NodeRef<ReplicationProtocol>[];
  /**
   * Whether to offer a change feed (`changes`) for change data capture (CDC). It is not allowed with `async`
   * replication, where a failover can undo commits that subscribers have seen.
   * @defaultValue `false`
   */
  readonly changeFeed?: boolean;
  /**
   * The failover policy, as in `primaryReplica`. The others need `onReplicaLoss: 'wait'`.
   * @defaultValue `'operator'`
   */
  readonly failover?: Exclude<FailoverPolicy, 'fenced'>;
  /**
   * With `semiSyncTimeout`, whether other clients see a commit only after a replica has it (`after-sync`, as in MySQL), or
   * while it waits for one (`after-commit`, as in MariaDB). A failover can then undo what they have read.
   * @defaultValue `'after-sync'`
   */
  readonly waitPoint?: 'after-sync' | 'after-commit';
}

const OPTIONS: OptionFields<ReplicatedDatabaseOptions> = {
  ...TRANSACTION_OPTIONS,
  nodes: 'a list of nodes',
  replication: true,
  lag: true,
  onReplicaLoss: true,
  semiSyncTimeout: true,
  maxWait: true,
  startsAtOnce: true,
  readFrom: true,
  applyTime: true,
  primaryAfterWrite: true,
  waitPoint: true,
  lease: true,
  electionTimeout: true,
  replicaTimeout: true,
  changeFeed: true,
  failover: true,
};

export interface ReplicatedDatabaseState extends ReplicaState, TransactionalStoreState {}

/** The replication code and the transaction code share one state, each through its own type. */
const replicaOf = (ctx: StoreContext): ReplicaContext => ctx as unknown as ReplicaContext;

const rowsOf = ({ rows }: LogEntry): Rows => rows ?? [];

/** Returns the rows that result from replaying a replicated database's log, excluding deleted rows. */
export const rowsAfter = (log: readonly LogEntry[]): ReadonlyMap<string, unknown> =>
  new Map([...new Map(log.flatMap(rowsOf))].filter(([, value]) => value !== null));

/**
 * Creates a node of a SQL-style database with MVCC transactions, primary-replica replication and failover. All nodes of
 * the group use the same actor.
 *
 * Counters: those of `transactionalStore`, and `elections`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function replicatedDatabase(
  options: ReplicatedDatabaseOptions,
): Actor<ReplicatedDatabaseState, ReplicatedDatabaseProtocol> {
  checkOptions(options, OPTIONS, 'replicatedDatabase');
  const { nodes, replication = 'sync', lag = 0, onReplicaLoss = 'continue', changeFeed = false } = options;
  if (changeFeed && replication === 'async')
    throw new ConfigError('replicatedDatabase.changeFeed', changeFeed, "false, or replication: 'sync' or 'semi-sync'");
  const group = nodes as PrimaryReplicaOptions['nodes'];
  const settings = replicaSettings({
    ...options,
    nodes: group,
    failover: options.failover ?? 'operator',
    replication,
    lag,
    onReplicaLoss,
  });
  const waitPoint = oneOf(
    options.waitPoint ?? 'after-sync',
    ['after-sync', 'after-commit'],
    'replicatedDatabase.waitPoint',
  );
  const hidesWaiting = settings.semiSyncTimeout !== undefined && waitPoint === 'after-sync';
  const manager = new TransactionExecutor(options, replicatedLog(settings, hidesWaiting), 'replicatedDatabase');
  const replica = replicaHandlers(settings);
  const store = transactionHandlers(manager);
  const dispatch = requestDispatcher(settings, {
    asPrimary(asked, ctx) {
      const served = manager.ask(asked, ctx as unknown as StoreContext);
      return hidesWaiting && asked.op === 'read' ? withoutWaitingCommits(served, asked, ctx) : served;
    },
    asReplica(asked, ctx) {
      const service = manager.endpointTimes.get(asked.endpoint);
      const own = service === undefined ? settings : { ...settings, service };
      return onConnection(options.maxConnections ?? Infinity, () => readStandby(asked, own, ctx), ctx);
    },
  });
  const booted = (state: ReplicaState): ReplicatedDatabaseState => ({
    ...state,
    life: '',
    table: isolationState(),
    sessions: new Map(),
    logged: 0,
  });
  const vocabulary = replicaVocabulary(settings);
  return defineModel<ReplicatedDatabaseState, ReplicatedDatabaseProtocol>({
    role: 'replica',
    vocabulary: { ...vocabulary, messages: { ...vocabulary.messages, ...TRANSACTION_MESSAGES } },
    init: () => booted(freshState()),
    recover: (disk, ctx) => booted(recoveredState(disk, ctx)),
    start: replica.start,
    on: { ...replica.on, ...store.on },
    flows: { ...replica.flows, ...store.flows },
    optionalFlows: {
      ...replica.optionalFlows,
      ask: dispatch,
      *changes(asked, ctx) {
        if (!changeFeed) throw reject('no-change-feed', 'replicatedDatabase.changeFeed is off');
        return yield* changes(asked, settings, ctx);
      },
    },
    timers: { ...replica.timers, ...store.timers },
    phase: replica.phase,
  });
}

/** Replaces the value of a read by the last committed one, if a later commit of its key still waits for a replica. */
function* withoutWaitingCommits(
  read: Flow<ComponentResponse>,
  { operation = '', key = operation }: ComponentRequest,
  ctx: ReplicaContext,
): Flow<ComponentResponse> {
  const response = yield* read;
  const { log, commit, termStart } = ctx.state;
  const visible = Math.max(commit, termStart);
  const writesKey = (entry: LogEntry): boolean => rowsOf(entry).some(([written]) => written === key);
  if (!log.slice(visible).some(writesKey)) return response;
  const last = log.findLast((entry) => entry.index <= visible && writesKey(entry));
  return { ...response, value: copyOf(new Map(last && rowsOf(last)).get(key) ?? null) };
}

function replicatedLog(settings: ReplicaSettings, hidesWaiting: boolean): CommitLog {
  return {
    admit(own, writes, ctx) {
      const state = own as ReplicatedDatabaseState;
      mustBePrimary(state, settings, replicaOf(ctx));
      if (writes) mustBeWritable(state, settings, replicaOf(ctx));
      const life = `${ctx.self.id}@${state.term}`;
      if (state.life !== life) openTable(state, life, ctx);
    },
    append(own, rows, ctx) {
      const state = own as ReplicatedDatabaseState;
      shipNew(state, appendCommand(state, undefined, replicaOf(ctx), copyOf(rows)), settings, replicaOf(ctx));
    },
    *durable(writes, own, isPlainRead) {
      const ctx = replicaOf(own);
      const { term, log } = ctx.state;
      const index = log.length;
      // A reader may have seen commits that are still being replicated.
      if (!writes) return yield* untilReadable(index, settings, ctx, hidesWaiting && !isPlainRead);
      yield* ownEntriesDurable(term, index, settings, ctx);
      yield* untilReplicated(term, index, settings, ctx);
    },
  };
}

/** Builds the table when a term's first transaction arrives. Transaction numbers continue, so those of an earlier term find no session. */
function openTable(state: ReplicatedDatabaseState, life: string, ctx: Pick<Context, 'signal'>): void {
  for (const id of state.sessions.keys()) ctx.signal(`settled ${id}`);
  const rows = [...rowsAfter(state.log)].map(([key, value]) => [key, copyOf(value)] as const);
  state.table = { ...isolationState(rows), begun: state.table.begun };
  state.sessions = new Map();
  state.connections?.clear();
  state.life = life;
}

/** Positions are log indices, so they stay valid on the next primary. An entry without rows is an empty commit. */
function* changes(
  { from, most, wait }: ChangesRequest,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): Flow<{ readonly commits: readonly CommitRecord[] }> {
  mustBePrimary(ctx.state, settings, ctx);
  if (from >= ctx.state.commit && wait > 0) yield* signalWithin(PROGRESS, wait, ctx);
  const entries = ctx.state.log.slice(from, Math.min(from + most, ctx.state.commit));
  return { commits: entries.map((entry) => ({ n: entry.index - 1, rows: copyOf(rowsOf(entry)) })) };
}

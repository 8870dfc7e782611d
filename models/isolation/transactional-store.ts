/**
 * A single-node database. It keeps rows in memory, isolates transactions by the rules of a level, and logs commits to
 * disk.
 *
 * A commit is acknowledged once it is durable together with everything that the transaction read, so a crash never
 * undoes a result that a client has seen. Locks are released before that. A crash discards uncommitted work. A
 * transaction whose client goes quiet is aborted after `idleTimeout`. A generic `ask` request runs as its own
 * transaction, once per idempotency key.
 *
 * Simplifications: the log is never truncated, and idempotency keys never expire.
 */
import { checkOptions, copyOf, defineModel, oneOf, reject } from '../../sim/internal.ts';
import type { Actor, Flow, OptionFields } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { logSynced } from '../storage/log-file.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { numberedFile } from '../storage/numbered-log.ts';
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

export type { TransactionalStoreState } from './store-state.ts';

export interface TransactionalStoreOptions extends TransactionOptions {
  /**
   * The initial rows.
   * @defaultValue None.
   */
  readonly rows?: Readonly<Record<string, unknown>>;
  /**
   * Whether to offer a change feed (`changes`) for change data capture (CDC), like logical replication.
   * @defaultValue `false`
   */
  readonly changeFeed?: boolean;
  /**
   * The contents of one log record. With `row`, the log does not mark where a commit ends, so a crash can leave half a
   * transaction.
   * @defaultValue `'commit'`
   */
  readonly logs?: 'commit' | 'row';
  /**
   * The role of the node.
   * @defaultValue `'store'`
   */
  readonly role?: string;
}

const STORE_OPTIONS: OptionFields<TransactionalStoreOptions> = {
  ...TRANSACTION_OPTIONS,
  rows: true,
  changeFeed: true,
  logs: true,
  role: true,
};

const LOG = numberedFile<CommitRecord>('commits');

/**
 * Creates a single-node transactional database with MVCC or locking, a configurable isolation level and a write-ahead
 * log (WAL).
 *
 * Counters: `committed`, `aborted`, `waits`, `deadlocks`, `too-many-connections`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function transactionalStore(
  options: TransactionalStoreOptions = {},
): Actor<TransactionalStoreState, TransactionalStoreProtocol> {
  checkOptions(options, STORE_OPTIONS, 'transactionalStore');
  const manager = new TransactionExecutor(options, localLog(options), 'transactionalStore');
  const rows = Object.entries(options.rows ?? {});
  const booted = (life: string, committed: readonly CommitRecord[]): TransactionalStoreState => {
    const latest = new Map(rows);
    for (const record of committed) for (const [key, value] of record.rows) latest.set(key, value);
    const table = isolationState([...latest].filter(([, value]) => value !== null));
    const state = { life, table, sessions: new Map(), logged: committed.length, broken: false };
    return options.changeFeed === true
      ? { ...state, feed: { commits: [...committed], durable: committed.length } }
      : state;
  };
  return defineModel<TransactionalStoreState, TransactionalStoreProtocol>({
    ...transactionHandlers(manager),
    role: options.role ?? 'store',
    vocabulary: { state: ['table', 'broken'], hidden: ['seq', 'begun'], messages: TRANSACTION_MESSAGES },
    init: (ctx) => booted(ctx.self.id, []),
    recover(disk, ctx) {
      const committed = LOG.recovered(disk);
      if (options.logs === 'row')
        ctx.note(`replays ${committed.length} log records, each with one row of a transaction`);
      return booted(nextIncarnation(ctx), committed);
    },
    start: (state, ctx) => LOG.cut(ctx.disk, state.logged),
    optionalFlows: { ask: (asked, ctx) => manager.ask(asked, ctx), changes },
    phase: ({ table }) => (table.waiting.length > 0 ? 'waiting' : 'store'),
  });
}

/** The log on the node's own disk. */
function localLog({ logs = 'commit' }: TransactionalStoreOptions): CommitLog {
  const logsRows = oneOf(logs, ['commit', 'row'], 'transactionalStore.logs') === 'row';
  return {
    admit({ broken }, _writes, { self }) {
      if (broken) throw reject('storage-failed', `the disk of ${self.id} failed to sync: restart it`);
    },
    append(state, rows, ctx) {
      for (const part of logsRows ? rows.map((row) => [row]) : [rows]) {
        const record: CommitRecord = { n: state.logged, rows: part };
        LOG.append(ctx.disk, record);
        state.logged++;
        state.feed?.commits.push(copyOf(record));
      }
    },
    *durable(_writes, ctx) {
      const { logged } = ctx.state;
      yield* logSynced(ctx, 'broken');
      if (ctx.state.feed === undefined) return;
      ctx.update(({ feed }) => void (feed !== undefined && (feed.durable = Math.max(feed.durable, logged))));
      ctx.signal('committed');
    },
  };
}

/** Returns only durable commits, because a crash could undo the others. */
function* changes(
  { from, most, wait }: ChangesRequest,
  ctx: StoreContext,
): Flow<{ readonly commits: readonly CommitRecord[] }> {
  if (ctx.state.feed === undefined) throw reject('no-change-feed', 'transactionalStore.changeFeed is off');
  if (from >= ctx.state.feed.durable && wait > 0) yield* signalWithin('committed', wait, ctx);
  const { commits, durable } = ctx.state.feed;
  return { commits: copyOf(commits.slice(from, Math.min(from + most, durable))) };
}

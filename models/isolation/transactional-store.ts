/**
 * A database of one node: rows in memory, transactions by the rules of a level, and a log of what was committed.
 *
 * A commit is answered when it is on disk together with all that the transaction has read, so that no crash takes back what somebody was told.
 * Locks are given back before that. What was not committed is gone after a crash. A transaction whose client has fallen silent is aborted after
 * `idleTimeout`. Asked as any other part (`ask`), the store does it in a transaction of its own, once for each operation.
 *
 * Left out: the log is never cut, and operations are never forgotten.
 */
import { checkOptions, copyOf, defineActor, oneOf, reject } from '../../sim/index.ts';
import type { Actor, Flow, OptionFields } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { logSynced } from '../storage/log-file.ts';
import { nextLife } from '../base/next-incarnation.ts';
import { numberedFile } from '../storage/numbered-log.ts';
import type { CommitRecord, FollowedFrom, TransactionalStoreProtocol } from './store-protocol.ts';
import type { StoreContext, TransactionalStoreState } from './store-state.ts';
import { isolationState } from './table-state.ts';
import {
  TRANSACTION_OPTIONS,
  TransactionDesk,
  transactionHandlers,
  type CommitLog,
  type TransactionOptions,
} from './transaction-desk.ts';

export type { TransactionalStoreState } from './store-state.ts';

export interface TransactionalStoreOptions extends TransactionOptions {
  /** Rows at the beginning. Default none. */
  readonly rows?: Readonly<Record<string, unknown>>;
  /** Others can follow what is committed (`changes`), as logical replication lets them. Default false. */
  readonly changeFeed?: boolean;
  /** What one record of the log holds. With `row` nothing says where a commit ends, and a crash can keep half of it. Default `commit`. */
  readonly logs?: 'commit' | 'row';
  /** Default `store`. */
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

/** The actor. Counters: committed, aborted, waits, deadlocks, too-many-connections. Throws ConfigError. */
export function transactionalStore(
  options: TransactionalStoreOptions = {},
): Actor<TransactionalStoreState, TransactionalStoreProtocol> {
  checkOptions(options, STORE_OPTIONS, 'transactionalStore');
  const desk = new TransactionDesk(options, localLog(options), 'transactionalStore');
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
  return defineActor<TransactionalStoreState, TransactionalStoreProtocol>({
    ...transactionHandlers(desk),
    role: options.role ?? 'store',
    init: (ctx) => booted(ctx.self.id, []),
    recover: (disk, ctx) => booted(nextLife(ctx), LOG.recovered(disk)),
    start: (state, ctx) => LOG.cut(ctx.disk, state.logged),
    doors: { ask: (asked, ctx) => desk.ask(asked, ctx), changes },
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
        const record: CommitRecord = { n: state.logged, rows: copyOf(part) };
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

/** What is not on disk yet is told to nobody: a crash could take it back. */
function* changes(
  { from, most, wait }: FollowedFrom,
  ctx: StoreContext,
): Flow<{ readonly commits: readonly CommitRecord[] }> {
  if (ctx.state.feed === undefined) throw reject('no-change-feed', 'transactionalStore.changeFeed is off');
  if (from >= ctx.state.feed.durable && wait > 0) yield* signalWithin('committed', wait, ctx);
  const { commits, durable } = ctx.state.feed;
  return { commits: copyOf(commits.slice(from, Math.min(from + most, durable))) };
}

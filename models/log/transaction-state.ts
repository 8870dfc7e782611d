/** The in-memory and on-disk state of a transaction coordinator. */
import { byName, reject, type Context, type DiskView, type Flow } from '../../sim/index.ts';
import { LogFile } from '../storage/log-file.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { emptyLeaderCache, type LeaderCache } from './partition-leaders.ts';
import type { TransactionOutcome } from './partition-transactions.ts';

/** The coordinator's state of one transactional id. */
export interface TransactionalId {
  /** The epoch of the transaction that is open or ending, or else of the next one. */
  epoch: number;
  /**
   * The phase of the transaction. `commit` and `abort` mean that the outcome is decided but some markers are still
   * missing.
   */
  phase: 'none' | 'open' | TransactionOutcome;
  /** The partitions in the transaction. While it is ending, only those that still lack a marker. */
  partitions: string[];
  /**
   * The consumer groups with offsets in the transaction. While it is ending, only those that still lack the outcome.
   */
  groups: string[];
  /** The outcome of the previous transaction, for a producer that retries its request. */
  before: TransactionOutcome | 'none';
  /** The start time of the transaction, on the coordinator's monotonic clock. */
  begunAt: number;
}

export interface TransactionCoordinatorState extends LeaderCache {
  ids: Record<string, TransactionalId>;
  /** Whether an fsync has failed. The coordinator then rejects requests until it restarts. */
  broken: boolean;
}

export type TransactionContext = Context<TransactionCoordinatorState>;

/** A log record with the full state of one id, so recovery only needs the last one that survived. */
type TransactionRecord = { readonly id: string } & Omit<TransactionalId, 'begunAt'>;

const LOG = new LogFile<TransactionRecord>('transactions');

export const noTransactions = (): TransactionCoordinatorState => ({
  ...emptyLeaderCache(),
  ids: byName(),
  broken: false,
});

const UNUSED: TransactionalId = { epoch: 0, phase: 'none', partitions: [], groups: [], before: 'none', begunAt: 0 };

export const idIn = ({ ids }: TransactionCoordinatorState, id: string): Readonly<TransactionalId> => ids[id] ?? UNUSED;

/**
 * Logs and applies a change to the state of an id.
 * @throws CallError if the disk is full. Nothing has changed then.
 */
export function change(
  state: TransactionCoordinatorState,
  id: string,
  news: Partial<TransactionalId>,
  ctx: TransactionContext,
): void {
  const next = { ...idIn(state, id), ...news };
  const { begunAt: _, ...kept } = next;
  LOG.append(ctx.disk, { id, ...kept });
  state.ids[id] = next;
}

export function recoveredTransactions(disk: DiskView, ctx: TransactionContext): TransactionCoordinatorState {
  const state = noTransactions();
  const records = LOG.recovered(disk);
  LOG.cut(ctx.disk, records.length);
  const begunAt = ctx.clock.monotonic;
  for (const { id, ...known } of records) state.ids[id] = { ...known, begunAt };
  return state;
}

/** Waits until all decisions are durable. They must not be published before that. */
export function* durable(ctx: TransactionContext): Flow {
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  if (ctx.state.broken) throw reject('disk-failed', 'the disk of the coordinator has failed', undefined, false);
}

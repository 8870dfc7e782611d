/** What a transaction coordinator knows of its transactional ids, and how it keeps that on disk. */
import { byName, reject, type Context, type DiskView, type Flow } from '../../sim/index.ts';
import { LogFile } from '../storage/log-file.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { nobodyKnown, type KnowsLeaders } from './partition-leaders.ts';
import type { TransactionOutcome } from './partition-transactions.ts';

export interface TransactionalId {
  /** Of the transaction that is open or ending, else of the next one. */
  epoch: number;
  /** `commit`, `abort`: that is decided, and not all partitions have their markers. */
  phase: 'none' | 'open' | TransactionOutcome;
  /** Where its messages are; while it ends, only those that still lack the marker. */
  partitions: string[];
  /** Consumer groups that are told offsets in it; while it ends, only those that do not know. */
  groups: string[];
  /** How the transaction before `epoch` has ended: for a producer that has not heard it. */
  before: TransactionOutcome | 'none';
  /** When it began, on the coordinator's monotonic clock. */
  begunAt: number;
}

export interface TransactionCoordinatorState extends KnowsLeaders {
  ids: Record<string, TransactionalId>;
  /** Its disk has failed to sync: it answers nothing until it is restarted. */
  broken: boolean;
}

export type TransactionContext = Context<TransactionCoordinatorState>;

/** All that is known of an id: the last one that a crash has kept is enough. */
type TransactionRecord = { readonly id: string } & Omit<TransactionalId, 'begunAt'>;

const LOG = new LogFile<TransactionRecord>('transactions');

export const noTransactions = (): TransactionCoordinatorState => ({ ...nobodyKnown(), ids: byName(), broken: false });

const UNUSED: TransactionalId = { epoch: 0, phase: 'none', partitions: [], groups: [], before: 'none', begunAt: 0 };

export const idIn = ({ ids }: TransactionCoordinatorState, id: string): Readonly<TransactionalId> => ids[id] ?? UNUSED;

/** Changes what is known of an id. Throws CallError when the disk is full, and changes nothing. */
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

/** Waits until all that was decided is on disk: only then may anybody hear of it. */
export function* durable(ctx: TransactionContext): Flow {
  yield* syncOrStop(ctx, (state) => void (state.broken = true));
  if (ctx.state.broken) throw reject('disk-failed', 'the disk of the coordinator has failed', undefined, false);
}

/**
 * Consumer offsets that are committed as part of a transaction (KIP-98). They take effect when the transaction commits.
 *
 * As in a partition, offsets that arrive after the transaction has ended are rejected, because its outcome would never
 * be sent again.
 */
import { reject } from '../../sim/index.ts';
import {
  groupIn,
  GROUPS,
  takeTransaction,
  type CoordinatorContext,
  type GroupCoordinatorState,
  type GroupRecord,
  type GroupTransaction,
  type TransactionEnd,
  type TransactionOffsets,
} from './group-state.ts';
import { nameOf, type TransactionName } from './partition-transactions.ts';

/**
 * Stores the pending offsets of a transaction.
 * @throws CallError `producer-fenced` if the transaction has ended, or `disk-full`.
 */
export function holdOffsets(state: GroupCoordinatorState, request: TransactionOffsets, ctx: CoordinatorContext): void {
  const { transaction } = request;
  const latest = groupIn(state, request.group).transactions?.[transaction.transactionalId];
  if (isOver(latest, transaction)) throw reject('producer-fenced', `transaction ${nameOf(transaction)} is over`);
  take({ kind: 'held', ...request }, state, ctx);
}

/**
 * Applies the outcome of a transaction, and ignores duplicates.
 * @throws CallError if the disk is full.
 */
export function endOffsets(state: GroupCoordinatorState, request: TransactionEnd, ctx: CoordinatorContext): void {
  const latest = groupIn(state, request.group).transactions?.[request.transaction.transactionalId];
  if (!isOver(latest, request.transaction)) take({ kind: 'ended', ...request }, state, ctx);
}

const isOver = (latest: GroupTransaction | undefined, { epoch }: TransactionName): boolean =>
  latest !== undefined && (latest.epoch > epoch || (latest.epoch === epoch && latest.held === null));

function take(
  record: GroupRecord & { readonly kind: 'held' | 'ended' },
  state: GroupCoordinatorState,
  ctx: CoordinatorContext,
): void {
  ctx.disk.append(GROUPS, record);
  takeTransaction(groupIn(state, record.group), record);
}

/**
 * Ends a transaction. The outcome is decided once and made durable, then sent to every partition and group until each
 * has acknowledged it.
 */
import { CallError, ms, type Flow } from '../../sim/index.ts';
import { succeeds } from '../base/attempt.ts';
import type { CoordinatorRef } from './group-coordinator.ts';
import type { LogMessage } from './log-record.ts';
import { askAllForLeaders, findLeader, RETRY_BACKOFF, type Brokers } from './partition-leaders.ts';
import { nameOf, type TransactionName, type TransactionOutcome } from './partition-transactions.ts';
import {
  change,
  durable,
  idIn,
  type TransactionalId,
  type TransactionContext,
  type TransactionCoordinatorState,
} from './transaction-state.ts';

export interface MarkerSettings {
  /** The brokers of the cluster. */
  readonly brokers: Brokers;
  /**
   * The `groupCoordinator` where consumer groups commit their offsets.
   * @defaultValue None, so transactions cannot include offsets.
   */
  readonly groups?: CoordinatorRef;
}

/** Returns the signal that fires when the transaction of an id has ended. */
export const endOf = (id: string): string => `end/${id}`;

/** The timeout for writing a marker. It exceeds the brokers' `requestTimeout`. */
const DEADLINE = ms(1_500);

/**
 * Fixes the outcome of a transaction.
 * @throws CallError if the disk is full.
 */
export function decide(
  state: TransactionCoordinatorState,
  id: string,
  phase: TransactionOutcome,
  settings: MarkerSettings,
  ctx: TransactionContext,
): void {
  change(state, id, { phase }, ctx);
  ctx.spawn(ending(id, settings, ctx));
}

/** Sends the outcome to all partitions and groups concurrently. */
export function* ending(id: string, settings: MarkerSettings, ctx: TransactionContext): Flow {
  if (!(yield* succeeds(durable(ctx)))) return;
  const { epoch, phase, partitions, groups } = idIn(ctx.state, id);
  const transaction: TransactionName = { transactionalId: id, epoch };
  const outcome = phase as TransactionOutcome;
  for (const partition of partitions) ctx.spawn(marked(partition, transaction, outcome, settings, ctx));
  for (const group of groups) ctx.spawn(notifyGroup(group, transaction, outcome, settings, ctx));
}

function* marked(
  partition: string,
  transaction: TransactionName,
  marker: TransactionOutcome,
  { brokers }: MarkerSettings,
  ctx: TransactionContext,
): Flow {
  const id = `${nameOf(transaction)}/${marker}`;
  const message: LogMessage = { id, key: '', body: null, stamp: null, transaction, marker };
  for (;;) {
    const leader = yield* findLeader(partition, brokers, ctx);
    try {
      if (leader !== undefined) {
        yield* ctx.call(leader, 'produce', { partition, message, acks: 'all' }, { timeout: DEADLINE });
        ctx.update((state) => settled(state, transaction.transactionalId, { partition }, ctx));
        return;
      }
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      yield* askAllForLeaders(brokers, ctx);
    }
    yield* ctx.sleep(RETRY_BACKOFF);
  }
}

function* notifyGroup(
  group: string,
  transaction: TransactionName,
  outcome: TransactionOutcome,
  { groups }: MarkerSettings,
  ctx: TransactionContext,
): Flow {
  for (;;) {
    try {
      yield* ctx.call(
        groups as CoordinatorRef,
        'transactionEnded',
        { group, transaction, outcome },
        { timeout: DEADLINE },
      );
      ctx.update((state) => settled(state, transaction.transactionalId, { group }, ctx));
      return;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
    yield* ctx.sleep(RETRY_BACKOFF);
  }
}

/**
 * Records that a partition or group has the outcome. The transaction ends with the last one.
 * @throws CallError if the disk is full.
 */
function settled(
  state: TransactionCoordinatorState,
  id: string,
  reported: { readonly partition?: string; readonly group?: string },
  ctx: TransactionContext,
): void {
  const known = state.ids[id] as TransactionalId;
  const partitions = known.partitions.filter((other) => other !== reported.partition);
  const groups = known.groups.filter((other) => other !== reported.group);
  if (partitions.length + groups.length > 0) {
    Object.assign(known, { partitions, groups });
    return;
  }
  const before = known.phase as TransactionOutcome;
  change(state, id, { epoch: known.epoch + 1, phase: 'none', partitions, groups, before }, ctx);
  ctx.count(before === 'commit' ? 'committed' : 'aborted');
  ctx.signal(endOf(id));
}

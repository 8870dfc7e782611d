/** The in-memory and on-disk state of a group coordinator. */
import { byName, type Context, type DiskView } from '../../sim/index.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { TransactionName, TransactionOutcome } from './partition-transactions.ts';

export interface GroupMember {
  topics: readonly string[];
  /** The time of the member's last heartbeat, on the coordinator's monotonic clock. */
  heardAt: number;
  /** Whether the member has rejoined and is waiting for the next generation. */
  joined: boolean;
  /** The member's partitions in the current generation. */
  assigned: string[];
  /** The timeouts that the member has requested instead of the coordinator's. */
  timeouts?: MemberTimeouts;
}

export interface MemberTimeouts {
  readonly session: number;
  readonly rebalance: number;
}

/** The coordinator's state of one consumer group. */
export interface ConsumerGroup {
  /** The generation, which increases with every rebalance. */
  generation: number;
  /** The latest durable generation. Members only learn of durable generations. */
  durableGeneration: number;
  phase: 'empty' | 'preparing' | 'stable';
  members: Record<string, GroupMember>;
  /** The next offset to process in each partition. */
  committed: Record<string, number>;
  /** The leader epoch of the last processed record in each partition (KIP-320). */
  epochs: Record<string, number>;
  /** For each transactional id, its latest transaction with offsets for this group. Absent until there is one. */
  transactions?: Record<string, GroupTransaction>;
}

export interface GroupTransaction {
  readonly epoch: number;
  /** The offsets to commit with the transaction, or null once it has ended. */
  readonly held: Offsets | null;
}

export interface GroupCoordinatorState {
  groups: Record<string, ConsumerGroup>;
  /** Whether an fsync has failed. The coordinator then rejects requests until it restarts. */
  broken: boolean;
}

export type CoordinatorContext = Context<GroupCoordinatorState>;

export type GroupRecord =
  | { readonly kind: 'generation'; readonly group: string; readonly generation: number }
  | ({ readonly kind: 'commit'; readonly group: string } & Offsets)
  | ({ readonly kind: 'held' } & TransactionOffsets)
  | ({ readonly kind: 'ended' } & TransactionEnd);

/** For each partition, the next offset to process and the leader epoch of the last processed record. */
export interface Offsets {
  readonly offsets: Readonly<Record<string, number>>;
  readonly epochs: Readonly<Record<string, number>>;
}

export interface TransactionOffsets extends Offsets {
  readonly group: string;
  readonly transaction: TransactionName;
}

export interface TransactionEnd {
  readonly group: string;
  readonly transaction: TransactionName;
  readonly outcome: TransactionOutcome;
}

export const GROUPS = 'groups';

const emptyGroup = (): ConsumerGroup => ({
  generation: 0,
  durableGeneration: 0,
  phase: 'empty',
  members: byName(),
  committed: byName(),
  epochs: byName(),
});

export const groupIn = (state: GroupCoordinatorState, name: string): ConsumerGroup =>
  (state.groups[name] ??= emptyGroup());

export function takeOffsets(group: ConsumerGroup, { offsets, epochs }: Offsets): void {
  Object.assign(group.committed, offsets);
  Object.assign(group.epochs, epochs);
}

/** Applies a transaction record: pending offsets, or the transaction's outcome. */
export function takeTransaction(group: ConsumerGroup, record: GroupRecord & { readonly kind: 'held' | 'ended' }): void {
  const { transactionalId, epoch } = record.transaction;
  const transactions = (group.transactions ??= byName());
  if (record.kind === 'held') {
    const { offsets, epochs } = record;
    transactions[transactionalId] = { epoch, held: { offsets, epochs } };
    return;
  }
  const latest = transactions[transactionalId];
  if (record.outcome === 'commit' && latest?.epoch === epoch && latest.held !== null) takeOffsets(group, latest.held);
  transactions[transactionalId] = { epoch, held: null };
}

/** Recovers generations and offsets. Membership is not stored, so members must rejoin. */
export function recoveredGroups(disk: DiskView, ctx: CoordinatorContext): GroupCoordinatorState {
  const state: GroupCoordinatorState = { groups: byName(), broken: false };
  for (const record of recoverLog<GroupRecord>(GROUPS, disk, ctx)) {
    const group = groupIn(state, record.group);
    if (record.kind === 'generation') group.generation = Math.max(group.generation, record.generation);
    else if (record.kind === 'commit') takeOffsets(group, record);
    else takeTransaction(group, record);
    group.durableGeneration = group.generation;
  }
  return state;
}

/** Returns whether every known member has rejoined. */
export const allJoined = ({ members }: ConsumerGroup): boolean => Object.values(members).every(({ joined }) => joined);

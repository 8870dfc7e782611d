/** Helpers that let checks read a log at the end of a run. */
import type { NodeRef, RunView } from '../../sim/index.ts';
import type { LogBrokerState } from './replica-state.ts';
import type { LogMessage, LogRecord } from './log-record.ts';
import { committedMessages } from './partition-transactions.ts';

type Replica = LogBrokerState['replicas'][string];

/** Returns the replica that leads a partition in the highest epoch, or undefined if there is no leader. */
export function leadingReplica(view: RunView, brokers: readonly NodeRef[], partition: string): Replica | undefined {
  let last: Replica | undefined;
  for (const ref of brokers) {
    const replica = view.state<LogBrokerState>(ref)?.replicas[partition];
    if (replica?.role !== 'leader') continue;
    if (last === undefined || (replica.metadata?.leaderEpoch ?? 0) > (last.metadata?.leaderEpoch ?? 0)) last = replica;
  }
  return last;
}

/** Returns the records of a partition, or undefined if it has no leader. It has none if all its replicas are destroyed. */
export function recordsIn(
  view: RunView,
  brokers: readonly NodeRef[],
  partition: string,
): readonly LogRecord[] | undefined {
  const leader = leadingReplica(view, brokers, partition);
  if (leader !== undefined) return leader.log;
  const [metadata] = brokers.flatMap((ref) => view.state<LogBrokerState>(ref)?.replicas[partition]?.metadata ?? []);
  return (metadata?.replicas ?? brokers).every((holder) => view.node(holder).status === 'gone') ? [] : undefined;
}

/**
 * Returns the messages that a reader with `isolation: 'committed'` would find in the partitions, or undefined while one
 * of them has no leader.
 */
export function messagesIn(
  view: RunView,
  brokers: readonly NodeRef[],
  partitions: readonly string[],
): readonly LogMessage[] | undefined {
  const logs = partitions.map((partition) => recordsIn(view, brokers, partition));
  return logs.includes(undefined) ? undefined : logs.flatMap((log) => committedMessages(log ?? []));
}

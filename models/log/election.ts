/**
 * Leader election for a partition, as in Kafka's controller. The leader is chosen from the in-sync replicas (ISR),
 * which all have every message acknowledged with `acks=all`. Nothing is committed while the ISR is smaller than
 * `min.insync.replicas`, so the last replicas to leave it still have every committed message. They are eligible once
 * the ISR is empty (KIP-966); without this rule, a partition could stay leaderless forever. If none of them is alive,
 * the partition waits. With unclean election it takes any live replica instead, and loses the messages that this
 * replica had not fetched.
 *
 * Not modelled: preferred leader election and partition reassignment.
 */
import type { PartitionMetadata } from './cluster-metadata.ts';

/** Returns the partition metadata with a new ISR. */
export function withInSync(current: PartitionMetadata, isr: readonly string[]): PartitionMetadata {
  const { replicas, minInSync, partitionEpoch } = current;
  const had = [...current.isr, ...current.elr];
  const elr = isr.length >= minInSync ? [] : replicas.filter((id) => had.includes(id) && !isr.includes(id));
  return { ...current, isr, elr, partitionEpoch: partitionEpoch + 1 };
}

/**
 * Returns the partition metadata after removing dead brokers and electing a leader, or undefined if nothing changes.
 */
export function reelected(
  current: PartitionMetadata,
  isAlive: (broker: string) => boolean,
  unclean: boolean,
): PartitionMetadata | undefined {
  const { replicas, leader, leaderEpoch } = current;
  const isr = current.isr.filter(isAlive);
  const changed = withInSync(current, isr);
  if (isr.includes(leader)) return isr.length === current.isr.length ? undefined : changed;
  const lead = (id: string, inSync: readonly string[]): PartitionMetadata => ({
    ...withInSync(current, inSync),
    leader: id,
    leaderEpoch: leaderEpoch + 1,
  });
  const inSync = replicas.find((id) => isr.includes(id));
  if (inSync !== undefined) return lead(inSync, isr);
  const eligible = replicas.find((id) => isAlive(id) && changed.elr.includes(id));
  if (eligible !== undefined) return lead(eligible, [eligible]);
  const any = unclean ? replicas.find(isAlive) : undefined;
  if (any !== undefined) return { ...lead(any, [any]), elr: [] };
  return leader === '' ? undefined : { ...changed, leader: '', leaderEpoch: leaderEpoch + 1 };
}

/**
 * Removes a replica that lost part of its log from the eligible leaders, unless it is the only candidate. Returns
 * undefined if nothing changes.
 */
export function withoutEligible(current: PartitionMetadata, broker: string): PartitionMetadata | undefined {
  const elr = current.elr.filter((id) => id !== broker);
  if (elr.length === current.elr.length || elr.length + current.isr.length === 0) return undefined;
  return { ...current, elr, partitionEpoch: current.partitionEpoch + 1 };
}

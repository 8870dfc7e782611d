/**
 * The state of the controller: brokers, partitions, and the durable part of the metadata, which is the only part that
 * it publishes.
 */
import { byName, copyOf, type Context, type DiskView } from '../../sim/index.ts';
import { recoverLog } from '../base/recover-log.ts';
import type { ClusterMetadata, LiveBrokers, PartitionMetadata } from './cluster-metadata.ts';
import { reelected, withoutEligible } from './election.ts';

export interface RegisteredBroker {
  /** The epoch of the broker's current incarnation, or 0 if it has not registered yet. */
  epoch: number;
  incarnation: string;
  alive: boolean;
  /** The time of the broker's last heartbeat, on the controller's monotonic clock. */
  heardAt: number;
}

export interface LogControllerState {
  brokers: Record<string, RegisteredBroker>;
  partitions: Record<string, PartitionMetadata>;
  /** The partition metadata that is durable. */
  durable: Record<string, PartitionMetadata>;
  /** The number of broker epochs issued so far. */
  brokerEpochs: number;
  /** Whether an fsync has failed. The controller then makes no decisions until it restarts. */
  broken: boolean;
}

export type ControllerContext = Context<LogControllerState>;

type MetadataRecord =
  | { readonly kind: 'broker'; readonly id: string; readonly epoch: number; readonly incarnation: string }
  | { readonly kind: 'partition'; readonly metadata: PartitionMetadata };

const METADATA = 'metadata';

export function initialState(brokers: readonly string[], partitions: readonly PartitionMetadata[]): LogControllerState {
  const table = byName(Object.fromEntries(partitions.map((metadata) => [metadata.partition, metadata])));
  return {
    brokers: byName(
      Object.fromEntries(
        brokers.map((id) => [id, { epoch: 0, incarnation: '', alive: true, heardAt: 0 } satisfies RegisteredBroker]),
      ),
    ),
    partitions: copyOf(table),
    durable: copyOf(table),
    brokerEpochs: 0,
    broken: false,
  };
}

/** Recovers the state from the metadata log. Brokers count as alive until their sessions expire. */
export function recoveredController(
  first: LogControllerState,
  disk: DiskView,
  ctx: ControllerContext,
): LogControllerState {
  const records = recoverLog<MetadataRecord>(METADATA, disk, ctx);
  const heardAt = ctx.clock.monotonic;
  for (const broker of Object.values(first.brokers)) broker.heardAt = heardAt;
  for (const record of records) {
    if (record.kind === 'partition') {
      first.partitions[record.metadata.partition] = record.metadata;
      continue;
    }
    const { id, epoch, incarnation } = record;
    // A restarted broker is fenced before it is admitted. If a crash has lost the fencing, the registration was never
    // acknowledged. Forgetting its incarnation makes the broker's retry fence it again.
    const isUnfenced =
      (first.brokers[id]?.epoch ?? 0) > 0 && Object.values(first.partitions).some(({ isr }) => isr.includes(id));
    first.brokers[id] = { epoch, incarnation: isUnfenced ? '' : incarnation, alive: true, heardAt };
    first.brokerEpochs = Math.max(first.brokerEpochs, epoch);
  }
  first.durable = copyOf(first.partitions);
  return first;
}

/**
 * Issues an epoch to a broker's new incarnation.
 * @throws CallError if the disk is full.
 */
export function admit(state: LogControllerState, id: string, incarnation: string, ctx: ControllerContext): void {
  const epoch = state.brokerEpochs + 1;
  ctx.disk.append(METADATA, { kind: 'broker', id, epoch, incarnation } satisfies MetadataRecord);
  state.brokerEpochs = epoch;
  state.brokers[id] = { epoch, incarnation, alive: true, heardAt: ctx.clock.monotonic };
}

/**
 * Logs and applies new metadata for a partition.
 * @throws CallError if the disk is full.
 */
export function decide(state: LogControllerState, metadata: PartitionMetadata, ctx: ControllerContext): void {
  ctx.disk.append(METADATA, { kind: 'partition', metadata } satisfies MetadataRecord);
  state.partitions[metadata.partition] = metadata;
}

/**
 * Fences a broker: removes it from every ISR and elects new leaders for its partitions.
 * @throws CallError if the disk is full.
 */
export function fence(state: LogControllerState, id: string, unclean: boolean, ctx: ControllerContext): void {
  electAll(state, (broker) => broker !== id && (state.brokers[broker]?.alive ?? false), unclean, ctx);
  (state.brokers[id] as RegisteredBroker).alive = false;
}

/**
 * Removes a broker that has lost data from the eligible leader replicas.
 * @throws CallError if the disk is full.
 */
export function distrust(state: LogControllerState, id: string, ctx: ControllerContext): void {
  for (const current of Object.values(state.partitions)) {
    const next = withoutEligible(copyOf(current), id);
    if (next !== undefined) decide(state, next, ctx);
  }
}

/**
 * Elects leaders for the partitions whose leader is missing or dead, and returns whether anything changed.
 * @throws CallError if the disk is full.
 */
export function electAll(
  state: LogControllerState,
  isAlive: (broker: string) => boolean,
  unclean: boolean,
  ctx: ControllerContext,
): boolean {
  let changed = false;
  for (const current of Object.values(state.partitions)) {
    const next = reelected(copyOf(current), isAlive, unclean);
    if (next === undefined) continue;
    const wasBehind = next.leader !== '' && !current.isr.includes(next.leader);
    ctx.note(
      `${next.partition}: leader ${next.leader || 'none'}${wasBehind ? ', which was not in sync' : ''}, epoch ${next.leaderEpoch}, in sync ${next.isr.join(' ')}`,
    );
    decide(state, next, ctx);
    changed = true;
  }
  return changed;
}

function liveBrokers({ brokers }: LogControllerState): LiveBrokers {
  const live = byName<number>();
  for (const id in brokers) {
    const { alive, epoch } = brokers[id] as RegisteredBroker;
    if (alive) live[id] = epoch;
  }
  return live;
}

/** Returns the metadata that may be published, with only durable partition changes. */
export const publishedMetadata = (state: LogControllerState): ClusterMetadata => ({
  partitions: copyOf(Object.values(state.durable)),
  live: liveBrokers(state),
});

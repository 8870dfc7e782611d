/**
 * Finds the cause of a lost operation. A check knows when the operation was acknowledged. The event that undid it is
 * found among the later crashes and failovers of the node that acknowledged it.
 */
import { NEVER, type Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { Disruption } from './disruptions.ts';
import type { Witness } from './verdict.ts';

/** Describes operations that were acknowledged to clients but whose effects are missing. */
export interface Loss {
  /** The id of the first lost operation. */
  readonly operation: number;
  /** The number of lost operations. `acknowledged` is the total number of acknowledged operations. */
  readonly count: number;
  readonly acknowledged: number;
  /** The node that acknowledged the first lost operation and the time, if the client did not call that node itself. */
  readonly stored?: { readonly node: string; readonly at: Micros };
  /** @internal The setting that keeps acknowledged writes through a failover, if the store has one and lacks it. */
  readonly failoverHint?: string;
  /** The cause of the first loss, if known. */
  readonly by?: LossCause;
}

/** A running check that can read its store between events. The command line uses it to date a loss. */
export interface LossProbe {
  /** Returns whether the store has this write now. It is false while the store cannot be read. */
  isStored(write: Operation): boolean;
}

interface Successor {
  readonly node: string;
  readonly at: Micros;
  readonly became: string;
}

/** The event that caused a loss. */
export type LossCause = {
  readonly at: Micros;
  readonly node: string;
  /**
   * The ids of the faults responsible. For a failover, these are the faults that were active on the node after the
   * acknowledgement.
   */
  readonly faults: readonly string[];
} & (
  | {
      /**
       * `crash`: the data was only in memory or not synced. `disk`: a disk fault destroyed the data, and a crash
       * revealed it. `removal`: the data was readable until this event, such as a deletion or the crash of several nodes.
       */
      readonly kind: 'crash' | 'disk' | 'removal';
      /** @internal The replica that took over without the data, which explains the loss better than this event does. */
      readonly successor?: Successor;
    }
  | {
      /** The node lost leadership, and with it the data that it had not replicated. */
      readonly kind: 'failover';
      /** The node's phase before the failover. `became` is its phase afterwards. */
      readonly was: string;
      readonly became: string;
      /** @internal Set if the event is the one in which the node drops the data, and not its loss of leadership. */
      readonly isDiscard?: true;
    }
);

/** The fields of a scheduled fault that show whether it affected a node. */
export interface Disturbance {
  readonly id: string;
  readonly at: Micros;
  readonly until?: Micros;
  readonly nodes: readonly string[];
  readonly effects: number;
}

/** Returns the witness with the cause of the loss that it reports, if it reports one. */
export function withCause(
  witness: Witness,
  operations: readonly Operation[],
  disruptions: readonly Disruption[],
  faults: readonly Disturbance[],
): Witness {
  const { lost } = witness;
  const operation = operations[lost?.operation ?? -1];
  if (lost === undefined || operation === undefined) return witness;
  const { stored } = lost;
  const by = causeOf(stored ? { node: stored.node, completedAt: stored.at } : operation, disruptions, faults);
  return by === undefined ? witness : { ...witness, lost: { ...lost, by } };
}

function causeOf(
  { node, completedAt }: Pick<Operation, 'node' | 'completedAt'>,
  disruptions: readonly Disruption[],
  faults: readonly Disturbance[],
): LossCause | undefined {
  const later = disruptions
    .filter((disruption) => disruption.kind !== 'takeover')
    .filter((disruption) => disruption.node === node && disruption.at >= completedAt);
  // Prefer a failover, or a crash that lost writes made before the acknowledgement. Any other crash can only have lost
  // data held in memory.
  const found =
    later.find((disruption) => disruption.kind === 'failover' || disruption.lostSince <= completedAt) ??
    later.find((disruption) => disruption.kind === 'crash');
  if (found === undefined) return undefined;
  const { at, node: where } = found;
  if (found.kind === 'crash') {
    const isDisk = found.diskFaults.length > 0 && found.lostSince <= completedAt;
    const ids = isDisk ? [...found.crashFaults, ...found.diskFaults] : found.crashFaults;
    const successor = successorOf(where, completedAt, disruptions);
    return { kind: isDisk ? 'disk' : 'crash', at, node: where, faults: ids, ...(successor && { successor }) };
  }
  const inForce = faults.filter(
    (fault) =>
      fault.effects > 0 && fault.nodes.includes(where) && fault.at <= at && (fault.until ?? NEVER) >= completedAt,
  );
  const { was, became, discardedAt } = found;
  const cause = { kind: 'failover', at, node: where, faults: inForce.map(({ id }) => id), was, became } as const;
  return discardedAt === undefined ? cause : { ...cause, at: discardedAt, isDiscard: true };
}

/**
 * Returns the replica that replaced a node as the leader after `since`, if it was the only new leader and ran without
 * disruption. It cannot have lost a write of that time, so it never received it.
 */
function successorOf(node: string, since: Micros, disruptions: readonly Disruption[]): Successor | undefined {
  const later = disruptions.filter(({ at }) => at >= since);
  const [only, ...others] = later
    .filter((one) => one.kind === 'takeover')
    .filter(({ rivals }) => rivals.includes(node));
  if (only === undefined || others.length > 0 || later.some((one) => one !== only && one.node === only.node))
    return undefined;
  return { node: only.node, at: only.at, became: only.became };
}

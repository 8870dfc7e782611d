/**
 * Losses have two instants: a client was told that its operation is done, and later something undid it. The check knows the
 * first; the second follows from what befell the node that acknowledged.
 */
import { NEVER, type Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { Setback } from './disruptions.ts';
import type { Verdict } from './verdict.ts';

/** Operations that clients were told are done, and that left nothing. */
export interface Loss {
  /** Id of the first. */
  readonly operation: number;
  /** How many there are, and of how many that clients were told are done. */
  readonly count: number;
  readonly acknowledged: number;
  /** What lost the first; absent when that is not known. */
  readonly by?: LossCause;
}

/** What befell the node that had acknowledged. */
export type LossCause = {
  readonly at: Micros;
  readonly node: string;
  /** Ids of the faults that did it; of a failover, those in force on the node since the acknowledgement. */
  readonly faults: readonly string[];
} & (
  | {
      /** crash: it was only in memory, or not synced. disk: a fault of the disk took it, which a crash brought to light. */
      readonly kind: 'crash' | 'disk';
    }
  | {
      /** The node gave up the lead, and with it what the others do not have. */
      readonly kind: 'failover';
      /** Its phases before and after. */
      readonly was: string;
      readonly became: string;
    }
);

/** What of a planned fault says whether it touched a node. */
export interface Disturbance {
  readonly id: string;
  readonly at: Micros;
  readonly until?: Micros;
  readonly nodes: readonly string[];
  readonly effects: number;
}

/** The verdicts, with what lost the operations that they call lost. */
export function withCauses(
  verdicts: readonly Verdict[],
  operations: readonly Operation[],
  setbacks: readonly Setback[],
  faults: readonly Disturbance[],
): readonly Verdict[] {
  return verdicts.map((verdict) => {
    const { witness } = verdict;
    const lost = operations[witness?.lost?.operation ?? -1];
    const by = lost === undefined ? undefined : causeOf(lost, setbacks, faults);
    if (witness?.lost === undefined || by === undefined) return verdict;
    return { ...verdict, witness: { ...witness, lost: { ...witness.lost, by } } };
  });
}

function causeOf(
  { node, completedAt }: Operation,
  setbacks: readonly Setback[],
  faults: readonly Disturbance[],
): LossCause | undefined {
  const later = setbacks.filter((setback) => setback.node === node && setback.at >= completedAt);
  // A crash that kept all that the node had written by then lost what was in memory alone, unless a failover explains it.
  const found =
    later.find((setback) => setback.kind === 'failover' || setback.lostSince <= completedAt) ??
    later.find((setback) => setback.kind === 'crash');
  if (found === undefined) return undefined;
  const { at, node: where } = found;
  if (found.kind === 'crash') {
    const isDisk = found.diskFaults.length > 0 && found.lostSince <= completedAt;
    const ids = isDisk ? [...found.crashFaults, ...found.diskFaults] : found.crashFaults;
    return { kind: isDisk ? 'disk' : 'crash', at, node: where, faults: ids };
  }
  const inForce = faults.filter(
    (fault) =>
      fault.effects > 0 && fault.nodes.includes(where) && fault.at <= at && (fault.until ?? NEVER) >= completedAt,
  );
  const { was, became } = found;
  return { kind: 'failover', at, node: where, faults: inForce.map(({ id }) => id), was, became };
}

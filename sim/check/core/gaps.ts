/** Withholds the verdicts of a run in which the simulation could not do what a real system would have done. */
import { durationText, type Micros } from '../../base/time.ts';
import type { World } from '../../world/world.ts';
import { unmetPrecondition, withheld } from './not-evaluated.ts';
import type { Verdict } from './verdict.ts';

export interface SimulationGap {
  readonly at: Micros;
  /** What Orrery could not simulate, and what the user can do about it. */
  readonly reason: string;
  /** @internal Set if the program has reported an error of its own, which may be the real cause. */
  readonly isUncertain?: true;
}

/** The key under which an actor reports gaps. The services for Node programs use it. */
export const SIMULATION_GAP: unique symbol = Symbol.for('orrery.simulationGap');

export interface ReportsGaps {
  /** Called when the run ends. Returns the node's first gap. */
  [SIMULATION_GAP](): SimulationGap | undefined;
}

/** Returns the gaps of a run, earliest first. A reason that several nodes report appears once. */
export const gapsIn = ({ nodes }: World): readonly (SimulationGap & { readonly node: string })[] =>
  nodes
    .flatMap(({ id, actor }) => {
      const gap = (actor.spec as Partial<ReportsGaps>)[SIMULATION_GAP]?.();
      return gap === undefined ? [] : [{ ...gap, node: id }];
    })
    .sort((a, b) => a.at - b.at)
    .filter(({ reason }, i, all) => all.findIndex((gap) => gap.reason === reason) === i);

/**
 * Adds an undecided verdict for each gap, and makes the other verdicts undecided too. Only a violation of an
 * invariant before the first gap stays, because the witnesses of other checks can depend on later events.
 */
export function undecidedAfterGaps(verdicts: readonly Verdict[], world: World): readonly Verdict[] {
  const gaps = gapsIn(world);
  const [first] = gaps;
  if (first === undefined) return verdicts;
  const others = verdicts.map((verdict): Verdict => {
    const { kind, status, witness } = verdict;
    if (status === 'violated' && kind === 'always' && witness !== undefined && witness.at < first.at) return verdict;
    return withheld(verdict, `the simulation has a gap at ${durationText(first.at)}`, 'simulation-gap');
  });
  const own = gaps.map(({ node, at, reason, isUncertain }): Verdict => {
    const message = `${isUncertain ? 'possibly a gap in Orrery' : 'a gap in Orrery, not a bug in your system'}: ${reason}`;
    const witness = { sentence: message, at, operations: [], nodes: [node] };
    return { ...unmetPrecondition(node, 'is simulated faithfully', 'simulation-gap', message), gap: reason, witness };
  });
  return [...others, ...own];
}

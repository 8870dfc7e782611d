/** The fault points of one node, and the faults that have switched them on. */
import { SimulationError } from '../../base/errors.ts';
import { hint } from '../../base/nearest.ts';
import type { KeyedRandom } from '../../random/keyed-random.ts';
import type { Effect } from '../effect.ts';
import type { Node } from './node.ts';

interface ActivePoint {
  readonly point: string;
  readonly probability: number;
  readonly draws: KeyedRandom;
  readonly effect: Effect;
}

/** Lists a node's points, for an error about the point `unknown`. */
export function declaredPointsText(node: Node, unknown: string): string {
  const { faultPoints = [] } = node.actor.spec;
  if (faultPoints.length === 0) return 'its actor declares no `faultPoints`';
  return `its actor's \`faultPoints\` are ${faultPoints.join(', ')}${hint(unknown, faultPoints)}`;
}

export class FaultPoints {
  readonly active: ActivePoint[] = [];
  private readonly node: Node;
  /** The visits to each point since the start of the run. They index the draws, so a shortened fault keeps its choices. */
  private readonly visits: Map<string, number>;

  constructor(node: Node) {
    this.node = node;
    this.visits = new Map(node.actor.spec.faultPoints?.map((point) => [point, 0]));
  }

  /** Returns whether the point fires at this visit. */
  visit(name: string): boolean {
    const { node } = this;
    const visit = this.visits.get(name);
    if (visit === undefined)
      throw new SimulationError(
        'fault-point',
        `${node.id} has no fault point ${name}: ${declaredPointsText(node, name)}`,
      );
    this.visits.set(name, visit + 1);
    let fires = false;
    for (const { point, probability, draws, effect } of this.active) {
      if (point !== name || draws.at(visit).next() >= probability) continue;
      effect.count++;
      fires = true;
    }
    if (fires) node.world.trace?.at('note', node, `fault point ${name} fires`, node.world.queue.currentCause);
    return fires;
  }
}

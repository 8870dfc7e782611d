/**
 * Records the phases that nodes were in when faults started and ended. A search uses this to compare the combinations
 * it has covered with those that exist.
 */
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import type { Fault } from '../core/fault.ts';
import { targetsOf } from '../core/targets.ts';

/** A role, and a phase that one of its nodes was observed in. */
export interface ObservedPhase {
  readonly role: string;
  readonly phase: string;
}

/** With more nodes than this, all nodes are inspected only once per instant: one fault on each would take quadratic time. */
const MANY_NODES = 500;

export class PhaseCoverage {
  private readonly world: World;
  private readonly seen = new Map<string, ObservedPhase>();
  /** The latest observation of each node. A storm inspects all nodes at each of its many faults. */
  private readonly latest: ObservedPhase[] = [];
  private readonly affected = new Map<string, Set<ObservedPhase>>();
  private lookedAt = -1;

  constructor(world: World) {
    this.world = world;
  }

  /**
   * Records the phases of a fault's targets and of all other nodes. It is called just before the fault starts and when
   * it ends.
   */
  look(fault: Fault): void {
    const { nodes, now } = this.world;
    const isRepeat = nodes.length > MANY_NODES && now === this.lookedAt;
    this.lookedAt = now;
    const targets = new Set(targetsOf(fault, nodes));
    let affected = this.affected.get(fault.id);
    if (affected === undefined) this.affected.set(fault.id, (affected = new Set()));
    for (const node of isRepeat && 'node' in fault ? [this.world.named(fault.node)] : nodes) {
      const observation = this.note(node);
      // A fault that names no node affects all nodes.
      if (targets.size === 0 || targets.has(node.id)) affected.add(observation);
    }
  }

  /** Records the current phase of every node. */
  lookAround(): void {
    for (const node of this.world.nodes) this.note(node);
  }

  /** All role and phase pairs observed so far, in order of first observation. */
  get all(): readonly ObservedPhase[] {
    return [...this.seen.values()];
  }

  /** Returns the phases that a fault's targets were in when it started and ended. */
  of(fault: string): readonly ObservedPhase[] {
    return [...(this.affected.get(fault)?.values() ?? [])];
  }

  private note({ role, phase, index }: Node): ObservedPhase {
    const latest = this.latest[index];
    if (latest?.phase === phase) return latest;
    return (this.latest[index] = this.seen.getOrInsertComputed(`${role}\n${phase}`, () => ({ role, phase })));
  }
}

/** Renames the nodes of saved faults, because another run may elect another leader, or call another replica. */
import { renamedTargets } from '../../faults/inject/step-match.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { targetsOf, type FaultSchedule } from '../../faults/core/schedule.ts';
import type { Setting } from '../../faults/nemesis/targeted-arena.ts';

/** The scenario's limits may allow a permanent fault on one node only, and the other kinds do not name their nodes. */
const pinsNodes = ({ kind, stays }: Fault): boolean =>
  stays === true || kind === 'zone-outage' || kind === 'region-outage' || kind === 'failover';

/** Only nodes that the limits treat alike change places, so renamed faults stay within those limits. */
export class NodeExchange {
  /** The class of each node that no fault has named yet, by its saved name. */
  private readonly free = new Map<string, string>();
  private readonly names = new Map<string, string>();

  constructor(faults: FaultSchedule, { topology, limits }: Setting) {
    if (faults.some(pinsNodes)) return;
    for (const { id, role, component, group } of topology.nodes)
      if (!limits.spare.has(id)) this.free.set(id, JSON.stringify([role, component, group]));
  }

  /** Lets `actual` take the place of `saved`. Returns false if it cannot. */
  bind(saved: string, actual: string): boolean {
    if (this.nameOf(saved) === actual) return true;
    const other = [...this.free.keys()].find((name) => this.nameOf(name) === actual);
    if (other === undefined || this.free.get(other) !== this.free.get(saved)) return false;
    this.names.set(other, this.nameOf(saved)).set(saved, actual);
    return true;
  }

  /** Returns the fault with the current names, which are final from now on. */
  apply(fault: Fault): Fault {
    const targets = targetsOf(fault);
    // A fault on all nodes of a class does not distinguish them, unless it partitions them.
    const isOnAll = (name: string): boolean =>
      [...this.free].every(([other, kind]) => kind !== this.free.get(name) || targets.includes(other));
    for (const name of targets.filter((one) => 'groups' in fault || !isOnAll(one))) this.free.delete(name);
    return renamedTargets(fault, (name) => this.nameOf(name)) as Fault;
  }

  private nameOf(saved: string): string {
    return this.names.get(saved) ?? saved;
  }
}

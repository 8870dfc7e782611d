/** The state of the shrinker: the smallest failing trial so far, and the test of candidates. */
import type { Fault } from '../faults/core/fault.ts';
import type { FaultSchedule } from '../faults/core/schedule.ts';
import type { NemesisTopology } from '../faults/nemesis/topology.ts';
import type { Scenario } from '../run/scenario.ts';
import { topologyOf } from '../run/topology-of.ts';
import type { Oracle } from './oracle.ts';
import { keyOf, type Trial } from './trial.ts';

/** The aspect of a trial that a shrinking step changes. */
export type Axis = 'faults' | 'seed' | 'operations' | 'nodes' | 'severity' | 'time' | 'noise';

export class Minimiser {
  readonly oracle: Oracle;
  /** The smallest trial so far that violates the property. */
  trial: Trial;
  topology: NemesisTopology;
  /** The number of accepted steps for each axis. */
  readonly kept: Partial<Record<Axis, number>> = {};

  constructor(oracle: Oracle, trial: Trial) {
    this.oracle = oracle;
    this.trial = trial;
    this.topology = topologyOf(oracle.scenario, trial.params);
  }

  get scenario(): Scenario {
    return this.oracle.scenario;
  }

  get nodeNames(): string[] {
    return this.topology.nodes.map(({ id }) => id);
  }

  /** The duration of the run. */
  get end(): number {
    return this.topology.end;
  }

  /** Keeps `next` if it violates the same check. A candidate equal to the current trial is accepted without a run. */
  accept(axis: Axis, next: Trial): boolean {
    if (keyOf(next) === keyOf(this.trial)) return true;
    if (this.oracle.ask(next) !== 'same') return false;
    if (next.params !== this.trial.params) this.topology = topologyOf(this.scenario, next.params);
    this.trial = next;
    this.kept[axis] = (this.kept[axis] ?? 0) + 1;
    return true;
  }

  acceptFaults(axis: Axis, faults: FaultSchedule): boolean {
    return this.accept(axis, { ...this.trial, faults });
  }

  /** Tries to replace the fault that has the same id. */
  acceptInstead(axis: Axis, fault: Fault): boolean {
    return this.acceptFaults(
      axis,
      this.trial.faults.map((old) => (old.id === fault.id ? fault : old)),
    );
  }

  /** Returns the current form of a fault, or undefined if it has been removed. */
  fault(id: string): Fault | undefined {
    return this.trial.faults.find((fault) => fault.id === id);
  }
}

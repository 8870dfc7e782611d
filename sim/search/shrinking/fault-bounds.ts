/** Keeps faults that follow their steps to other instants and nodes within what the search could have generated. */
import { unlessInvalid } from '../../base/errors.ts';
import { conditionsOf } from '../../base/run-seed.ts';
import type { Micros } from '../../base/time.ts';
import { isTransient } from '../../base/instantaneous-faults.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { targetsOf, type FaultSchedule } from '../../faults/core/schedule.ts';
import { resolveLimits } from '../../faults/nemesis/limits.ts';
import { resolveSteps } from '../../run/resolve-steps.ts';
import type { Scenario } from '../../run/scenario.ts';
import { extendedNemesis, nemesisOf } from '../../run/topology-of.ts';
import { endOf } from './anchors.ts';
import { optionsOf, type Trial } from '../trials/trial.ts';

export const overAt = (fault: Fault): Micros => endOf(fault) ?? (isTransient(fault.kind) ? fault.at : Infinity);
export const overlap = (a: Fault, b: Fault): boolean => a.at <= overAt(b) && b.at <= overAt(a);

export class FaultBounds {
  readonly earliest: Micros;
  private readonly latest: Micros;
  private readonly scenario: Scenario;
  private readonly spared: readonly string[];

  /** The bounds are those of the scenario, widened to include the faults of `trial`. */
  constructor(scenario: Scenario, { seed, params, faults }: Trial) {
    const { topology, limits } = extendedNemesis(nemesisOf(scenario, params), conditionsOf(seed).extension);
    const { begin, heal } = unlessInvalid(() => resolveLimits(limits, topology, false)) ?? { begin: Infinity, heal: 0 };
    this.scenario = scenario;
    this.earliest = Math.min(begin, ...faults.map(({ at }) => at));
    this.latest = Math.max(heal, ...faults.map((fault) => endOf(fault) ?? fault.at));
    this.spared = (limits.spare ?? []).filter((id) => !faults.some((fault) => targetsOf(fault).includes(id)));
  }

  /** Returns whether `faults` keep the quiet periods and the spared nodes, and overlap only where they did `before`. */
  admit(faults: FaultSchedule, before: FaultSchedule): boolean {
    const old = ({ id }: Fault): Fault => before.find((fault) => fault.id === id) as Fault;
    return faults.every(
      (fault) =>
        fault.at >= this.earliest &&
        (endOf(fault) ?? fault.at) <= this.latest &&
        !targetsOf(fault).some((id) => this.spared.includes(id)) &&
        faults.every((other) => !overlap(fault, other) || overlap(old(fault), old(other))),
    );
  }

  /** Resolves the steps of a trial, in one run. Returns undefined if one does not occur, or the result is out of bounds. */
  resolve(trial: Trial, before: FaultSchedule): Trial | undefined {
    const resolved = unlessInvalid(() => resolveSteps(this.scenario, optionsOf(trial), trial.faults));
    if (resolved === undefined || resolved.missed.length > 0 || !this.admit(resolved.faults, before)) return undefined;
    return { ...trial, faults: resolved.faults };
  }
}

/**
 * Lets the shrinker keep a fault right after its step. Removing a fault, a node or an operation shifts all later steps,
 * so a fault at its old instant would miss a window of less than a millisecond.
 */
import type { Micros } from '../../base/time.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { Anchors, endOf, mayBeTargeted, type Form } from './anchors.ts';
import { FaultBounds } from './fault-bounds.ts';
import type { Oracle } from '../trials/oracle.ts';
import { keyOf, type Trial } from '../trials/trial.ts';

export class Reanchoring {
  readonly bounds: FaultBounds;
  private readonly oracle: Oracle;
  private observed: { readonly trial: Trial; readonly anchors: Anchors } | undefined;
  private readonly resolved = new Map<string, Trial | undefined>();

  constructor(oracle: Oracle, trial: Trial) {
    this.oracle = oracle;
    this.bounds = new FaultBounds(oracle.scenario, trial);
  }

  /** Returns whether a fault of `trial` starts right after a step. */
  isTight(trial: Trial, fault: Fault): boolean {
    return mayBeTargeted(fault.at) && this.anchorsOf(trial)?.start(fault) !== undefined;
  }

  /** Returns `next` with its faults moved to the steps that they follow in `trial`, if it then has the same failure. */
  retry(trial: Trial, next: Trial, forms: readonly Form[]): Trial | undefined {
    const changed = firstChange(trial, next);
    const isShifted = (at: Micros | undefined): boolean => at !== undefined && at > changed && mayBeTargeted(at);
    if (!next.faults.some((fault) => isShifted(fault.at) || isShifted(endOf(fault)))) return undefined;
    const anchors = this.anchorsOf(trial);
    if (anchors === undefined) return undefined;
    for (const form of forms) {
      const faults = anchors.stated(next.faults, form, this.bounds.earliest);
      const waits = faults.some(({ after, until }, i) => {
        const fault = next.faults[i] as Fault;
        return (after !== undefined && isShifted(fault.at)) || (until !== undefined && isShifted(endOf(fault)));
      });
      const moved = waits ? this.resolve({ ...next, faults }, trial) : undefined;
      if (moved !== undefined && this.oracle.ask(moved) === 'same') return moved;
    }
    return undefined;
  }

  private resolve(stated: Trial, trial: Trial): Trial | undefined {
    const key = keyOf(stated);
    if (!this.resolved.has(key) && this.oracle.spend())
      this.resolved.set(key, this.bounds.resolve(stated, trial.faults));
    return this.resolved.get(key);
  }

  private anchorsOf(trial: Trial): Anchors | undefined {
    if (this.observed?.trial !== trial)
      this.observed = this.oracle.spend() ? { trial, anchors: new Anchors(this.oracle.scenario, trial) } : undefined;
    return this.observed?.anchors;
  }
}

/** Returns a time before which two trials have the same events. */
function firstChange(trial: Trial, next: Trial): Micros {
  const others = ({ limited, ...rest }: Trial): string =>
    keyOf({ ...rest, limited: { only: limited?.only ?? {} }, faults: [] });
  if (others(trial) !== others(next)) return 0;
  const was = trial.limited?.before ?? Infinity;
  const is = next.limited?.before ?? Infinity;
  const start = (fault: Fault): string => keyOf({ ...trial, faults: [{ ...fault, for: undefined }] });
  const changes = trial.faults.map((fault) => {
    const now = next.faults.find(({ id }) => id === fault.id);
    if (now === undefined || start(now) !== start(fault)) return Math.min(fault.at, now?.at ?? Infinity);
    return now.for === fault.for ? Infinity : Math.min(endOf(fault) ?? Infinity, endOf(now) ?? Infinity);
  });
  return Math.min(was === is ? Infinity : Math.min(was, is), ...changes);
}

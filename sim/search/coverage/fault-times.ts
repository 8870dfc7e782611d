/** The part of the run in which a search has injected faults. */
import { conditionsOf } from '../../base/run-seed.ts';
import type { Micros } from '../../base/time.ts';
import type { RunResult } from '../../run/result.ts';

/** When the faults of a search were active. All times are in µs. */
export interface FaultTimes {
  /** The earliest start and the latest end of a fault. A permanent fault counts with its start. */
  readonly from: Micros;
  readonly until: Micros;
  /** The length of a run that is not extended. */
  readonly duration: Micros;
  /** The longest time that was added to a run for recovery. */
  readonly extension: Micros;
  /** The number of storms. They do not evaluate SLOs. */
  readonly storms: number;
}

export function faultTimesOf({ seed, faults, engine }: RunResult): FaultTimes | undefined {
  const started = faults.filter(({ at }) => at <= engine.reached);
  if (started.length === 0) return undefined;
  const extension = conditionsOf(seed).extension?.by ?? 0;
  return {
    from: Math.min(...started.map(({ at }) => at)),
    until: Math.min(engine.reached, Math.max(...started.map(({ at, until = at }) => until))),
    duration: Math.max(0, engine.reached - extension),
    extension,
    storms: Number(conditionsOf(seed).isStorm),
  };
}

export function mergeFaultTimes(a: FaultTimes | undefined, b: FaultTimes | undefined): FaultTimes | undefined {
  if (a === undefined || b === undefined) return a ?? b;
  return {
    from: Math.min(a.from, b.from),
    until: Math.max(a.until, b.until),
    duration: Math.max(a.duration, b.duration),
    extension: Math.max(a.extension, b.extension),
    storms: a.storms + b.storms,
  };
}

/** Bisects a failing run for the event after which it fails whatever the later random draws are. */
import type { Micros, RunResult, Scenario } from '../../sim/index.ts';
import type { TraceData } from '../../sim/trace/trace.ts';
import { headline } from '../facts/headline.ts';
import { readerOf } from '../facts/trace-reader.ts';
import { matters } from '../trace/fault-steps.ts';
import { rerun } from './rerun.ts';

/** The failure counts as inevitable if the continuations with these salts all fail. */
const SALTS = [1, 2, 3, 4, 5, 6];
/** A probe takes about this many runs, because half of the probes end at their first or second run. */
const RUNS_PER_PROBE = 3;
/** Each round confirms its point with six new salts. If one of those runs passes, the next round bisects the rest. */
const MAX_ROUNDS = 2;

/** The futures keep the faults, so a point before a needed one says nothing. Neither does an instant with several events. */
function isMeasured({ faults }: RunResult, trace: TraceData, at: Micros, failedAt: Micros): boolean {
  const reader = readerOf(trace);
  const triggers = [...reader.of('deliver', 'timer', 'timeout', 'boot', 'sync', 'fault-begin')].filter(
    (row) => row.at === at,
  );
  return triggers.length <= 1 && !faults.some((fault) => matters(fault) && fault.at > at && fault.at <= failedAt);
}

/**
 * Returns the time of that event. Returns undefined if the failure is inevitable from the start, if it is avoidable until
 * it happens, or if `budget` runs do not suffice.
 */
export function pointOfNoReturn(
  result: RunResult,
  scenario: Scenario,
  trace: TraceData,
  budget: number,
): Micros | undefined {
  const { verdict, at: failedAt = result.engine.reached } = headline(result);
  // No single event breaks an SLO, and a recorded order applies only to the events of its own run.
  if (verdict === undefined || verdict.measured !== undefined || result.order !== undefined) return undefined;
  const times = [...new Set(trace.at)].filter((at) => at <= failedAt);
  if (times.length < 3 || Math.log2(times.length) * RUNS_PER_PROBE > budget) return undefined;
  const futures = new Map<string, boolean>();
  const fails = (index: number, salt: number): boolean =>
    futures.getOrInsertComputed(`${index} ${salt}`, () => {
      const redraw = { at: (times[index] as Micros) + 1, salt };
      const future = futures.size < budget ? rerun(result, scenario, { redraw, baseline: false }) : undefined;
      return future?.verdicts.some(({ check, status }) => check === verdict.check && status === 'violated') === true;
    });
  const salts = [...SALTS];
  const isInevitable = (index: number): boolean => salts.every((salt) => fails(index, salt));
  if (isInevitable(0)) return undefined;
  const last = times.length - 1;
  for (let low = 0, round = 1; round <= MAX_ROUNDS; round++) {
    let high = last;
    while (high - low > 1) {
      const middle = (low + high) >> 1;
      if (isInevitable(middle)) high = middle;
      else low = middle;
    }
    // If the failure is likely throughout, bisection ends at an arbitrary event.
    if (high === last || SALTS.filter((salt) => fails(low, salt)).length > SALTS.length / 2) return undefined;
    const escape = SALTS.map((salt) => salt + round * SALTS.length).find((salt) => !fails(high, salt));
    if (escape === undefined)
      return isMeasured(result, trace, times[high] as Micros, failedAt) ? times[high] : undefined;
    salts.unshift(escape);
    low = high;
  }
  return undefined;
}

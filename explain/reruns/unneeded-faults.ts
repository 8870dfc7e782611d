/**
 * Finds the faults that an explanation must not blame, by repeating the run without them. Faults are removed from the last
 * to the first, and stay removed, so that one of two faults that each suffice is still blamed.
 */
import { parseSchedule, type RunResult, type Scenario, type Verdict } from '../../sim/index.ts';
import { withoutFault, type FaultSchedule } from '../../sim/faults/core/schedule.ts';
import { isProgress } from '../../sim/search/trials/trial.ts';
import { leadingVerdict } from '../facts/headline.ts';
import { violationTime } from '../facts/violation-time.ts';
import { hasPrograms } from '../base/programs.ts';
import { rerun, sharedRerun } from './rerun.ts';

/** The budget of all repetitions together. */
const MAX_RUNS = 8;
const MAX_EVENTS = 500_000;

/** Removing any fault shifts later events a little. These fractions of the run and of an SLO's miss count as no change. */
const TIME_SHIFT = 0.01;
const SEVERITY_SHIFT = 0.1;

/** Returns the result with `unneeded` set on each fault without which its leading violation is the same. */
export function withUnneededFaults(result: RunResult, scenario: Scenario): RunResult {
  const verdict = leadingVerdict(result);
  // The choices of a recorded order apply only to the events of that run.
  if (verdict?.status !== 'violated' || result.order !== undefined) return result;
  const { engine, owedFrom = result.healedAt } = result;
  const runs = Math.min(MAX_RUNS, Math.floor(MAX_EVENTS / engine.events));
  const failedAt = violationTime(verdict, result) ?? engine.reached;
  const effective = result.faults.filter(({ effects }) => effects > 0).toReversed();
  const suspects = effective.length <= runs ? effective : effective.filter(({ at }) => at <= failedAt).slice(0, runs);
  const deadline = owedFrom === undefined ? {} : { owedFrom };
  const runWith = (faults: FaultSchedule): RunResult | undefined =>
    hasPrograms(result)
      ? sharedRerun(result, scenario, { faults, ...(isProgress(verdict.kind) && deadline) })
      : rerun(result, scenario, { faults, baseline: false, ...deadline });
  const failsWith = (faults: FaultSchedule): boolean =>
    runWith(faults)?.verdicts.some((other) => isSameFailure(verdict, other, engine.reached)) === true;
  // Faults that shift each other's effects can all be irrelevant to an invariant.
  const needsNone = verdict.kind === 'always' && suspects.length > 1 && !hasPrograms(result) && failsWith([]);
  const unneeded = new Set(needsNone ? effective.map(({ id }) => id) : []);
  let kept = parseSchedule(result.schedule);
  for (const { id } of needsNone ? [] : suspects) {
    if (verdict.witness?.lost?.by?.faults.join() === id) continue;
    const faults = withoutFault(kept, id);
    if (!failsWith(faults)) continue;
    kept = faults;
    unneeded.add(id);
  }
  if (unneeded.size === 0) return result;
  return { ...result, faults: result.faults.map((one) => (unneeded.has(one.id) ? { ...one, unneeded: true } : one)) };
}

/** A fault also matters if the check fails later, less badly or in another way without it. */
function isSameFailure(verdict: Verdict, other: Verdict, duration: number): boolean {
  const a = verdict.witness;
  const b = other.witness;
  if (other.check !== verdict.check || other.status !== 'violated') return false;
  if (a?.isFinalState) return a.sentence === b?.sentence;
  const delay = (b?.at ?? 0) - (a?.at ?? 0);
  return (
    a?.facts?.['kind'] === b?.facts?.['kind'] &&
    // A fault that only postpones the violation of an invariant is not its cause.
    (verdict.kind === 'always' ? delay : Math.abs(delay)) <= duration * TIME_SHIFT &&
    severityOf(other) >= severityOf(verdict) * (1 - SEVERITY_SHIFT)
  );
}

const severityOf = ({ measured, witness }: Verdict): number =>
  measured === undefined ? (witness?.lost?.count ?? 0) : Math.abs((measured.value ?? Infinity) - measured.threshold);

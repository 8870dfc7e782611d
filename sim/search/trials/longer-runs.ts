/** Repeats a schedule with a longer run if it has ended before a liveness check could be decided, or with work pending. */
import { extendedBy } from '../../base/run-seed.ts';
import type { Micros } from '../../base/time.ts';
import type { Check } from '../../check/core/check.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import type { Scenario } from '../../run/scenario.ts';
import { settledAfter } from '../../run/slow-connections.ts';
import { withoutExtensionEffects } from './extension-effects.ts';
import { attempt, type Attempt, type Trial } from './trial.ts';

/** Each further run is at least twice as long as the one before. */
const MAX_RUNS = 3;

/** A custom check need not state a reason, and is then `inconclusive`. */
const NEEDS_TIME: readonly Verdict['reason'][] = ['run-too-short', 'work-pending', 'inconclusive'];

/** In a system with a steady load, a failover or a rebalance can outlast the run, and leave a store unreadable. */
const UNSETTLED: readonly Verdict['reason'][] = ['work-pending', 'backlog-at-risk', 'state-unreadable'];

const needsTime = ({ kind, status, unjudged, reason }: Verdict, unsettled: readonly Verdict['reason'][]): boolean =>
  status === 'undecided' &&
  unjudged !== true &&
  (kind === 'eventually' ? NEEDS_TIME.includes(reason) : kind !== 'slo' && unsettled.includes(reason));

export interface Decided {
  readonly trial: Trial;
  readonly outcome: Attempt;
}

/**
 * Returns the longer trial if it violates such a check. Otherwise the trial stays, and only these checks take their verdicts
 * from the longer run, because others may depend on its length. `checks` are those that the scenario declares.
 */
export function decidedByLongerRun(scenario: Scenario, checks: readonly Check[], first: Decided): Decided {
  const { trial, outcome } = first;
  let { result } = outcome;
  if (result === undefined) return first;
  const { reached } = result.engine;
  const unsettled = scenario.steadyState === undefined ? (['work-pending'] as const) : UNSETTLED;
  let length: Micros = reached;
  let dueAt = result.connectionsDueAt;
  for (let runs = 0; runs < MAX_RUNS; runs++) {
    const waiting: readonly string[] = result.verdicts
      .filter((one) => needsTime(one, unsettled))
      .map(({ check }) => check);
    const open = checks.filter(({ name }) => waiting.includes(name));
    if (open.length === 0) break;
    length += Math.max(length, ...open.map(({ recoveryTime = 0 }) => recoveryTime));
    if (dueAt !== undefined) length = Math.max(length, settledAfter(dueAt));
    const longer = { ...trial, seed: extendedBy(trial.seed, length - reached) };
    const later = withoutExtensionEffects(scenario, longer, attempt(scenario, longer));
    // A longer run can exceed a limit of the scenario.
    if (later.result === undefined) break;
    dueAt = later.result.connectionsDueAt;
    const decided = later.result.verdicts.filter(({ check }) => open.some(({ name }) => name === check));
    if (decided.some(({ status }) => status === 'violated')) return { trial: longer, outcome: later };
    const verdicts: readonly Verdict[] = result.verdicts.map(
      (one) => decided.find(({ check }) => check === one.check) ?? one,
    );
    result = { ...result, verdicts };
  }
  return result === outcome.result ? first : { trial, outcome: { result } };
}

/** Keeps the extension of a run from causing a false alarm, as with a check that counts the ticks of a timer. */
import { conditionsOf } from '../../base/run-seed.ts';
import { notEvaluated } from '../../check/core/not-evaluated.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import type { Scenario } from '../../run/scenario.ts';
import { baselineOf } from './trial-runs.ts';
import { attempt, failuresOf, type Attempt, type Trial } from './trial.ts';

const REASON =
  'it fails without faults if the run is extended for recovery; set nemesis.limits.quietAfter to keep its length';

/** Withholds the violations after the scenario's own end that the longer run has even without faults, unlike the usual one. */
export function withoutExtensionEffects(scenario: Scenario, trial: Trial, outcome: Attempt): Attempt {
  const { result } = outcome;
  const by = conditionsOf(trial.seed).extension?.by ?? 0;
  if (result === undefined || by === 0) return outcome;
  const isLate = ({ kind, status, witness }: Verdict): boolean =>
    status === 'violated' && kind !== 'sometimes' && (witness?.at ?? Infinity) > result.engine.reached - by;
  const faultless = (seed: string): Attempt =>
    baselineOf(scenario, { ...trial, seed, faults: [] }) ?? attempt(scenario, { ...trial, seed, faults: [] });
  const extended = result.verdicts.some(isLate) ? failuresOf(faultless(trial.seed), false) : [];
  if (extended.length === 0) return outcome;
  const held =
    faultless(conditionsOf(trial.seed).base).result?.verdicts.filter(({ status }) => status === 'held') ?? [];
  const verdicts = result.verdicts.map((verdict) => {
    const { check, kind, id = check } = verdict;
    const isEffect = isLate(verdict) && extended.includes(check) && held.some((one) => one.check === check);
    return isEffect ? { ...notEvaluated({ name: check, kind }, REASON), id } : verdict;
  });
  return { result: { ...result, verdicts } };
}

/**
 * Ends a candidate's run as soon as it has violated an invariant, or once it is unlikely to. Such a run answers the
 * shrinker's question, but is no repro.
 */
import type { Micros } from '../../base/time.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Check } from '../../check/core/check.ts';
import type { Scenario } from '../../run/scenario.ts';
import { withOwnBaseline } from '../../run/shared-baseline.ts';
import { withWorld } from '../../run/with-world.ts';
import type { World } from '../../world/world.ts';
import { answerOf } from '../trials/oracle.ts';
import { hasPrograms } from '../trials/shrink-budget.ts';
import { attempt } from '../trials/trial.ts';
import type { ShrinkState } from './shrink-state.ts';

/** A candidate may fail later than the example by this share of the run. */
const GRACE = 1 / 8;

export const graceOf = (end: Micros): Micros => Math.ceil(end * GRACE);

export const endingAt = (scenario: Scenario, at: Micros): Scenario =>
  withWorld(withOwnBaseline(scenario), (world) => world.at(at, { fire: () => void (world.queue.isClosed = true) }));

/** Returns the form of the scenario that is enough to tell whether a candidate fails like the current example. */
export function shortenedFor(m: ShrinkState): Scenario | undefined {
  const { oracle, trial } = m;
  const { result } = oracle.complete(trial);
  const verdict = result?.verdicts.find((one) => isCheckNamed(one, oracle.property));
  if (verdict?.witness === undefined || verdict.witness.isFinalState === true) return undefined;
  const { kind, check, witness } = verdict;
  const untilFailed = kind === 'always' ? untilViolated(oracle.scenario, check) : undefined;
  const deadline = witness.at + graceOf(m.end);
  const isSafety = (kind === 'always' || kind === 'history') && witness.lost === undefined;
  if (!isSafety || hasPrograms(m.topology) || deadline >= m.end || !oracle.spend()) return untilFailed;
  const prefix = endingAt(untilFailed ?? oracle.scenario, deadline);
  // Some checks date their violation before the event that shows it.
  const isShown = answerOf(attempt(prefix, trial), oracle.property, oracle.safetyOnly, oracle.way) === 'same';
  return isShown ? prefix : untilFailed;
}

/** Returns the scenario in which a violation of the check with this title ends the run. */
export function untilViolated(scenario: Scenario, property: string): Scenario {
  let world: World;
  const ending = (check: Check): Check => ({
    ...check,
    begin(view) {
      const { queue } = world;
      const run = check.begin(view);
      if (run.isViolated === undefined) return run;
      const handled = run.handled?.bind(run);
      run.handled = (node): void => {
        handled?.(node);
        if (run.isViolated?.() === true) queue.isClosed = true;
      };
      return run;
    },
  });
  return {
    ...withWorld(withOwnBaseline(scenario), (built) => (world = Object.assign(built, { soughtCheck: property }))),
    checks: (built) => scenario.checks(built).map((check) => (check.name === property ? ending(check) : check)),
  };
}

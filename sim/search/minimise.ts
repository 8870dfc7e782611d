/**
 * The shrinker: reduces a run that violates a check to a minimal run that still violates it.
 *
 * It removes faults (with another seed if that helps), weakens, shortens and delays them, removes client operations and
 * nodes, and removes latency jitter. A step is kept only if the run still violates the same check in the same way.
 * Faults keep their ids and therefore their random streams, so removing one does not change any other random value. The
 * result is a local minimum: none of the attempted steps makes it smaller. Finally the trial runs twice more, and is
 * returned only if it fails both times with the same digest.
 *
 * A fault that starts right after a step follows that step when a change shifts it (reanchor.ts).
 *
 * The failure of an SLO keeps its load, nodes and jitter: only its faults are made milder (mildest.ts).
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { isCheckNamed } from '../check/core/check-id.ts';
import type { RunResult } from '../run/result.ts';
import type { Scenario } from '../run/scenario.ts';
import { mayBeTargeted } from './anchors.ts';
import { softenFaults } from './mildest.ts';
import { dropOneByOne, removeFaults, roundTimes, shortenFaults, weakenFaults } from './minimise-faults.ts';
import { flattenNoise, removeNodes, withholdOperations } from './minimise-world.ts';
import { Minimiser, type Axis } from './minimiser.ts';
import { answerOf, Oracle, type OracleOptions } from './oracle.ts';
import { tryOtherSeeds } from './other-seeds.ts';
import { Reanchoring } from './reanchor.ts';
import { attempt, type Attempt, type Trial } from './trial.ts';
import { violationKind } from './violation-kind.ts';

/** The options of `minimise`. */
export interface MinimiseOptions extends Omit<OracleOptions, 'budget'> {
  /**
   * The maximum number of runs, excluding the two that verify the result.
   * @defaultValue `300`
   */
  readonly budget?: number;
}

const MINIMISE_OPTIONS: OptionFields<MinimiseOptions> = {
  property: 'the name of a check',
  safetyOnly: true,
  way: true,
  stop: true,
  budget: true,
};

/** The result of shrinking a failing trial. */
export interface Minimised {
  /** The smallest trial found. */
  readonly trial: Trial;
  /** The result of that trial. Absent if the failure is an error that ends the run. */
  readonly result?: RunResult;
  /** The message of the error that ends the run, if any. */
  readonly error?: string;
  readonly thrown?: Error;
  /** The number of runs used, including the two for verification. */
  readonly runs: number;
  /** The number of successful shrinking steps of each kind. */
  readonly steps: Readonly<Partial<Record<Axis, number>>>;
  /** The reason why shrinking ended. `done` means that no step makes the trial smaller. */
  readonly ended: 'done' | 'budget' | 'stopped';
}

const DEFAULT_BUDGET = 300;
/** The maximum number of rounds over all shrinking steps. More than two rarely help. */
const ROUNDS = 4;

/**
 * Shrinks a trial that violates `property` to a minimal reproduction. Returns undefined if the failure is not
 * reproducible: neither the shrunk nor the original trial fails twice with the same digest.
 */
export function minimise(scenario: Scenario, trial: Trial, options: MinimiseOptions): Minimised | undefined {
  checkOptions(options, MINIMISE_OPTIONS, 'minimise');
  return shrink(scenario, trial, options, []);
}

/** Like `minimise`, but keeps the seed, the operations, the nodes and the jitter, so that the faults alone reproduce the failure. */
export const minimiseFaultsOnly = (scenario: Scenario, trial: Trial, options: MinimiseOptions): Minimised | undefined =>
  shrink(scenario, trial, options, ['seed', 'operations', 'nodes', 'noise']);

export function shrink(
  scenario: Scenario,
  trial: Trial,
  options: MinimiseOptions,
  fixed: readonly Axis[],
  progress?: (best: Minimised) => void,
): Minimised | undefined {
  const { property, safetyOnly = false, budget = DEFAULT_BUDGET } = options;
  const shown = attempt(scenario, trial);
  if (answerOf(shown, property, safetyOnly, options.way) !== 'same') return undefined;
  const isSlo = shown.result?.verdicts.find((one) => isCheckNamed(one, property))?.kind === 'slo';
  const kind = shown.result && violationKind(shown.result, property);
  // A milder fault from which the system does not recover is a better example of an SLO failure, not a different one.
  const way = options.way ?? (isSlo && kind === '' ? undefined : kind);
  const oracle = new Oracle(scenario, { ...options, way, budget });
  const isTargeted = !isSlo && trial.faults.some(({ at }) => mayBeTargeted(at));
  const m = new Minimiser(oracle, trial, isTargeted ? new Reanchoring(oracle, trial) : undefined, fixed);
  oracle.onFailure = (best, outcome) =>
    progress?.({ trial: best, ...outcome, runs: oracle.runs + 1, steps: { ...m.kept }, ended: 'stopped' });
  oracle.onFailure(trial, shown);
  for (let round = 0; round < ROUNDS && oracle.ended === undefined; round++) {
    const before = m.trial;
    if (isSlo) softenFaults(m, round === 0);
    else oneRound(m, shown);
    if (m.trial === before) break;
  }
  if (!isSlo) roundTimes(m);
  // The last changes may have made another fault unnecessary.
  dropOneByOne(m);
  for (const [i, found] of [m.trial, trial].entries()) {
    const verified = verify(oracle, found);
    if (verified === undefined) continue;
    const runs = oracle.runs + 3 + 2 * i;
    const steps = i === 0 ? m.kept : {};
    return { trial: found, ...verified, runs, steps, ended: oracle.ended ?? 'done' };
  }
  return undefined;
}

function oneRound(m: Minimiser, { result }: Attempt): void {
  removeFaults(m);
  tryOtherSeeds(m);
  // A withheld operation can leave a wrong final state by itself, such as fewer rows than the check expects.
  const { witness } = result?.verdicts.find((one) => isCheckNamed(one, m.oracle.property)) ?? {};
  if (result !== undefined && witness?.isFinalState !== true) withholdOperations(m, result);
  removeNodes(m);
  weakenFaults(m);
  dropOneByOne(m);
  shortenFaults(m);
  // A run that ends with an error is reported as a command line, which has no flag for removing jitter.
  if (result !== undefined) flattenNoise(m);
}

/** Runs a trial twice, and returns the attempt if both runs have the same failure and digest. */
function verify({ scenario, property, safetyOnly, way }: Oracle, trial: Trial): Attempt | undefined {
  const [first, second] = [attempt(scenario, trial), attempt(scenario, trial)];
  const both = [first, second].every((one) => answerOf(one, property, safetyOnly, way) === 'same');
  const alike = first.result?.digest === second.result?.digest && first.error === second.error;
  return both && alike ? first : undefined;
}

/**
 * The shrinker: reduces a run that violates a check to a minimal run that still violates it.
 *
 * It removes faults (with another seed if that helps), weakens, shortens and delays them, removes client operations and
 * nodes, and removes latency jitter. A step is kept only if the run still violates the same check in the same way.
 * Faults keep their ids and therefore their random streams, so removing one does not change any other random value. It
 * stops when one fault is left, or when a round has changed only times and amounts. Finally the trial runs again, and is
 * returned only if it fails with the same digest.
 *
 * A fault that starts right after a step follows that step when a change shifts it (reanchor.ts).
 *
 * The failure of an SLO keeps its load, nodes and jitter: only its faults are made milder (mildest.ts).
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { conditionsOf } from '../../base/run-seed.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { RunResult } from '../../run/result.ts';
import type { Scenario } from '../../run/scenario.ts';
import { mayBeTargeted } from './anchors.ts';
import { softenFaults } from './mildest.ts';
import { dropOneByOne, removeFaults, roundTimes, shortenFaults, weakenFaults } from './minimise-faults.ts';
import { shrinkChoices } from './minimise-choices.ts';
import { removeOperations } from './minimise-operations.ts';
import { dropExtension, dropSequences, flattenNoise, outlastConnections, removeNodes } from './minimise-world.ts';
import { ShrinkState, type Axis } from './shrink-state.ts';
import { answerOf, Oracle, type OracleOptions } from '../trials/oracle.ts';
import { tryOtherSeeds } from './other-seeds.ts';
import { Reanchoring } from './reanchor.ts';
import { FULL_BUDGET, hasPrograms } from '../trials/shrink-budget.ts';
import { isolateTrigger, keepSuspects, trimFaults, violationTime } from './likely-faults.ts';
import { listsMessages, reduceToMessages } from './messages.ts';
import { shortenLists } from './shorten-lists.ts';
import { TrialRuns } from '../trials/trial-runs.ts';
import { failuresOf, type Attempt, type Trial } from '../trials/trial.ts';
import { shortenedFor, untilViolated } from './until-violated.ts';
import { violationKind } from '../trials/violation-kind.ts';
import { fewerTargets } from './weaken.ts';

/** The options of `minimise`. */
export interface MinimiseOptions extends Omit<OracleOptions, 'budget'> {
  /**
   * The maximum number of runs, excluding those that reproduce the failure and verify the result.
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
  /** The number of runs used, including those for verification. */
  readonly runs: number;
  /** The number of successful shrinking steps of each kind. */
  readonly steps: Readonly<Partial<Record<Axis, number>>>;
  /** The reason why shrinking ended. `done` means that further steps would not pay. */
  readonly ended: 'done' | 'budget' | 'stopped';
}

/** From this number of events, a run of models counts as expensive. */
const MANY_EVENTS = 500_000;
/** The maximum number of rounds over all shrinking steps. More than two rarely help. */
const ROUNDS = 4;
/** The share of the remaining runs that lists of messages may take before the other steps. */
const LIST_SHARE = 0.85;

/**
 * Shrinks a trial that violates `property` to a minimal reproduction. Returns undefined if the failure is not
 * reproducible: neither the shrunk nor the original trial fails twice with the same digest.
 */
export function minimise(scenario: Scenario, trial: Trial, options: MinimiseOptions): Minimised | undefined {
  checkOptions(options, MINIMISE_OPTIONS, 'minimise');
  return shrink(new TrialRuns(scenario), trial, options);
}

/** Like `minimise`, but keeps the seed, the operations, the nodes and the jitter, so that the faults alone reproduce the failure. */
export const minimiseFaultsOnly = (scenario: Scenario, trial: Trial, options: MinimiseOptions): Minimised | undefined =>
  shrink(new TrialRuns(scenario), trial, { ...options, fixed: ['seed', 'operations', 'nodes', 'noise'] });

interface ShrinkOptions extends MinimiseOptions {
  /** The aspects that must not change. */
  readonly fixed?: readonly Axis[];
  /** Whether to leave the times, severities and load as they are. */
  readonly onlyRemoves?: boolean;
  /** Whether only to find out which faults and targets the failure needs, with the same seed. */
  readonly isTriggerOnly?: boolean;
  /** Receives the trial once a run has confirmed its failure, and then each smaller one that had a complete run. */
  readonly progress?: (best: Minimised) => void;
}

export function shrink(runs: TrialRuns, trial: Trial, options: ShrinkOptions): Minimised | undefined {
  const { property, safetyOnly = false, budget = FULL_BUDGET, onlyRemoves = false, isTriggerOnly = false } = options;
  const shown = runs.of(trial);
  if (answerOf(shown, property, safetyOnly, options.way) !== 'same') return undefined;
  const { result } = shown;
  const verdict = result?.verdicts.find((one) => isCheckNamed(one, property));
  const isSlo = verdict?.kind === 'slo';
  const kind = result && violationKind(result, property);
  // A milder fault from which the system does not recover is a better example of an SLO failure, not a different one.
  const way = options.way ?? (isSlo && kind === '' ? undefined : kind);
  const oracle = new Oracle(runs, { ...options, way, budget });
  oracle.original = failuresOf(shown, false);
  const isTargeted = !isSlo && trial.faults.some(({ at }) => mayBeTargeted(at));
  const m = new ShrinkState(oracle, trial, isTargeted ? new Reanchoring(oracle, trial) : undefined, options.fixed);
  const first: Minimised = { trial, ...shown, runs: runs.count, steps: {}, ended: 'stopped' };
  let best = first;
  const improve = (): boolean => {
    if (!oracle.fails(m.trial)) return false;
    best = { trial: m.trial, ...runs.of(m.trial), runs: runs.count, steps: { ...m.kept }, ended: 'stopped' };
    options.progress?.(best);
    return true;
  };
  options.progress?.(first);
  m.onStep = (): void => void (oracle.shortened === undefined && improve());
  const savesRuns = isTriggerOnly || hasPrograms(m.topology) || (result?.engine.events ?? 0) >= MANY_EVENTS;
  if (result !== undefined && savesRuns) keepSuspects(m, result);
  if (isTriggerOnly) isolateTrigger(m);
  else if (result?.exercise !== undefined) {
    oracle.shortened = untilViolated(runs.scenario, verdict?.check ?? property);
    shrinkChoices(m, result.exercise);
    // A shortened run waits less for a hang, so it can mistake a slow call for one.
    if (!improve()) {
      oracle.distrustShortened();
      m.restore(best.trial, best.steps);
      shrinkChoices(m, result.exercise);
      improve();
    }
  } else if (onlyRemoves) {
    trimFaults(m);
    tryOtherSeeds(m);
    weakenFaults(m, (fault, nodes) => (fault.kind === 'correlated' ? fewerTargets(fault, nodes) : []));
  } else {
    removeFaults(m);
    oracle.shortened = shortenedFor(m);
    const listMessages = (share: number): void => {
      if (trial.faults.some(listsMessages)) shortenLists(m, share * (budget - oracle.runs));
      if (conditionsOf(trial.seed).isStorm)
        reduceToMessages(m, best.result ? violationTime(best.result, property) : Infinity);
    };
    listMessages(LIST_SHARE);
    polish(m, trial, shown, isSlo);
    // A network that affected too many messages may now be short enough.
    listMessages(1);
    // The rest of a run can overturn its violation, for example by ending with an error.
    if (m.trial !== best.trial && !improve()) {
      oracle.distrustShortened();
      m.restore(best.trial, best.steps);
      polish(m, trial, shown, isSlo);
    }
    if (!options.fixed?.includes('seed')) outlastConnections(m, best.result);
  }
  // The caller already has this trial, and is waiting to exit.
  if (options.progress !== undefined && options.stop?.() === true) return { ...best, runs: runs.count };
  // Only an example is shown in full, and it is verified when it is shrunk further.
  if (isTriggerOnly && !hasPrograms(m.topology)) return { ...best, runs: runs.count, ended: oracle.ended ?? 'done' };
  const verified = [...new Set([best, first])].find((one) => runs.repeats(one.trial, one));
  return verified && { ...verified, runs: runs.count, ended: oracle.ended ?? 'done' };
}

const shapeOf = ({ faults, params }: Trial): string => JSON.stringify([params, faults.map(({ kind }) => kind)]);

/** Applies all steps for as long as that pays. `shown` is the run of `drawn`, from which shrinking started. */
function polish(m: ShrinkState, drawn: Trial, shown: Attempt, isSlo: boolean): void {
  for (let round = 0, before = drawn; round < ROUNDS && m.oracle.ended === undefined; round++, before = m.trial) {
    if (round > 0) removeFaults(m);
    const shape = shapeOf(m.trial);
    if (isSlo) softenFaults(m, round === 0);
    else oneRound(m, shown);
    // Another round would only refine times, unless this one has changed which faults there are.
    if (isSlo ? m.trial === before : shapeOf(m.trial) === shape || m.trial.faults.length <= 1) break;
  }
  if (!isSlo) roundTimes(m);
  // The last changes may have made another fault unnecessary.
  dropOneByOne(m);
  dropExtension(m);
}

function oneRound(m: ShrinkState, { result }: Attempt): void {
  // Most failures of programs need one fault, so a second one has often only shifted the timing.
  tryOtherSeeds(m, { mayRaiseProbabilities: true, ...(hasPrograms(m.topology) && { few: 1 }) });
  // A withheld operation can leave a wrong final state by itself, such as fewer rows than the check expects.
  const { witness } = result?.verdicts.find((one) => isCheckNamed(one, m.oracle.property)) ?? {};
  if (result !== undefined && witness?.isFinalState !== true) {
    dropSequences(m, result);
    const before = m.trial;
    if (result.operations.some(({ background }) => background !== true)) {
      // With jitter, removing one operation changes the latencies of all later ones, and a narrow race is gone.
      flattenNoise(m);
      removeOperations(m);
    }
    // Fewer operations often need fewer faults.
    if (m.trial !== before) removeFaults(m);
  }
  removeNodes(m);
  weakenFaults(m);
  dropOneByOne(m);
  shortenFaults(m);
  // A run that ends with an error is reported as a command line, which has no flag for removing jitter.
  if (result !== undefined) flattenNoise(m);
}

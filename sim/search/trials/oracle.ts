/**
 * The shrinker's test oracle: it reports the same failure, no failure or a different failure, and caches its results.
 */
import { unlessInvalid } from '../../base/errors.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Scenario } from '../../run/scenario.ts';
import { attempt, ENDS_WITHOUT_ERROR, failuresOf, keyOf, undecidedIn, type Attempt, type Trial } from './trial.ts';
import type { TrialRuns } from './trial-runs.ts';
import { violationKind } from './violation-kind.ts';

/**
 * `same`: the check is violated. `passes`: no check is. `other`: there is a different failure. `undecided`: the check
 * is inconclusive. `impossible`: the trial is invalid, for example because a parameter is out of bounds or a fault has
 * no target.
 */
export type OracleAnswer = 'same' | 'passes' | 'other' | 'undecided' | 'impossible';

export interface OracleOptions {
  /** The title or id of the check. */
  readonly property: string;
  /**
   * Whether to check only safety.
   * @defaultValue `false`
   */
  readonly safetyOnly?: boolean;
  /**
   * The kind of violation (see violation-kind.ts).
   * @defaultValue Any kind.
   */
  readonly way?: string | undefined;
  /** The maximum number of runs. */
  readonly budget: number;
  /**
   * Called before each run. Return true to stop early.
   * @defaultValue Never stops early.
   */
  readonly stop?: (() => boolean) | undefined;
}

/** Classifies an attempt for one check and kind of violation. If `way` is undefined, any kind matches. */
export function answerOf(outcome: Attempt, name: string, safetyOnly: boolean, way?: string): OracleAnswer {
  if (outcome.result?.hasLeakedOperation) return 'impossible';
  const property = outcome.result?.verdicts.find((verdict) => isCheckNamed(verdict, name))?.check ?? name;
  const failures = failuresOf(outcome, safetyOnly);
  if (failures.includes(property)) {
    const { result } = outcome;
    return way === undefined || result === undefined || violationKind(result, property) === way ? 'same' : 'other';
  }
  // Without a specific kind of error, any error matches.
  if (property === ENDS_WITHOUT_ERROR && outcome.result === undefined) return 'same';
  if (failures.length > 0) return 'other';
  return undecidedIn(outcome, safetyOnly).includes(property) ? 'undecided' : 'passes';
}

export class Oracle {
  readonly scenario: Scenario;
  readonly property: string;
  readonly safetyOnly: boolean;
  readonly way: string | undefined;
  /** The number of runs so far. Cached results do not count. */
  runs = 0;
  /** The reason why the oracle accepts no more trials. */
  ended: 'budget' | 'stopped' | undefined = undefined;
  /** If set, trials run in this form of the scenario, which ends early. */
  shortened: Scenario | undefined = undefined;
  /** The result of the last new trial that had the failure. */
  lastFailure: Attempt['result'] = undefined;
  /** The checks that the trial violated before it was shrunk. */
  original: readonly string[] | undefined = undefined;
  private readonly trials: TrialRuns;
  private readonly budget: number;
  private readonly stop: () => boolean;
  private readonly known = new Map<string, OracleAnswer>();

  constructor(trials: TrialRuns, { property, safetyOnly = false, way, budget, stop = () => false }: OracleOptions) {
    this.trials = trials;
    this.scenario = trials.scenario;
    this.property = property;
    this.safetyOnly = safetyOnly;
    this.way = way;
    this.budget = budget;
    this.stop = stop;
  }

  /** Runs and classifies a trial. Returns undefined if the budget is used up or `stop` returned true. */
  ask(trial: Trial): OracleAnswer | undefined {
    const key = keyOf(trial);
    const known = this.known.get(key);
    if (known !== undefined) return known;
    if (!this.admit()) return undefined;
    const outcome = unlessInvalid(() => this.shortenedRun(trial) ?? this.trials.of(trial));
    const answer =
      outcome && !this.hasArtefact(trial, outcome)
        ? answerOf(outcome, this.property, this.safetyOnly, this.way)
        : 'impossible';
    if (answer === 'same') this.lastFailure = outcome?.result;
    this.known.set(key, answer);
    return answer;
  }

  /** A removed operation can leave a wrong final state by itself, which the example must not present as a further violation. */
  private hasArtefact({ limited }: Trial, { result }: Attempt): boolean {
    const { original } = this;
    if (limited === undefined || original === undefined) return false;
    return result?.verdicts.some(({ check, witness }) => witness?.isFinalState && !original.includes(check)) === true;
  }

  /** Counts one pilot run. Returns false if the budget is used up or `stop` returned true. */
  spend(): boolean {
    const isAdmitted = this.admit();
    if (isAdmitted) this.trials.checkLimit();
    return isAdmitted;
  }

  /** Returns whether a complete run of the trial has the same failure, whatever the budget. */
  fails(trial: Trial): boolean {
    return answerOf(this.complete(trial), this.property, this.safetyOnly, this.way) === 'same';
  }

  /** Returns the complete run of a trial, whatever the budget. */
  complete(trial: Trial): Attempt {
    return this.trials.of(trial);
  }

  /** Forgets the answers of shortened runs, and uses complete runs from now on. */
  distrustShortened(): void {
    this.shortened = undefined;
    this.known.clear();
  }

  private admit(): boolean {
    if (this.runs >= this.budget || this.trials.count >= this.trials.limit) this.ended ??= 'budget';
    else if (this.stop()) this.ended ??= 'stopped';
    if (this.ended === undefined) this.runs++;
    return this.ended === undefined;
  }

  private shortenedRun(trial: Trial): Attempt | undefined {
    if (this.shortened === undefined) return undefined;
    this.trials.checkLimit();
    const outcome = attempt(this.shortened, trial);
    if (outcome.result !== undefined) return outcome;
    // Another check may throw on the state of an unfinished run.
    this.shortened = undefined;
    return undefined;
  }
}

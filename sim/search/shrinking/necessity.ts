/** The necessity table: the outcome of a failing trial without each of its faults. */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import { faultText, withoutFault } from '../../faults/core/schedule.ts';
import { faultJson } from '../../faults/core/fault-json.ts';
import type { RunResult } from '../../run/result.ts';
import type { Scenario } from '../../run/scenario.ts';
import { answerOf } from '../trials/oracle.ts';
import { livenessStart } from '../trials/liveness-start.ts';
import { TrialRuns } from '../trials/trial-runs.ts';
import { isProgress, type Trial } from '../trials/trial.ts';

/** One fault of a failing trial, and the outcome without it. */
export interface NecessityRow {
  readonly id: string;
  /** A one-line description of the fault. */
  readonly text: string;
  /** The fault, in the format that `parseSchedule` reads. */
  readonly fault: Readonly<Record<string, unknown>>;
  /**
   * The outcome of the run without this fault. If the shrunk workload is inconclusive, it is the outcome with all
   * operations. It is `not tested` if shrinking was turned off or interrupted.
   */
  readonly without: 'passes' | 'still fails' | 'other failure' | 'undecided' | 'not tested';
  /** If the run still fails without each of several faults, its outcome without all of them. */
  readonly withoutAll?: NecessityRow['without'];
  /** Set if the `other failure` violates the same check, which therefore does not need this fault. */
  readonly hasSameCheck?: true;
  /** For an `other failure` in a search with known findings, whether they explain all failures of that run. */
  readonly isKnown?: boolean;
  /** The step that the fault must follow, if the failure needs it: `right after it sent “vote”, while it had unsynced writes`. */
  readonly timing?: string;
}

/** The options of `necessity`. */
export interface NecessityOptions {
  /** The name of the check. */
  readonly property: string;
  /**
   * Whether to check only safety.
   * @defaultValue `false`
   */
  readonly safetyOnly?: boolean;
  /**
   * The kind of violation. A violation of another kind counts as a different failure.
   * @defaultValue Any kind.
   */
  readonly way?: string | undefined;
}

const NECESSITY_OPTIONS: OptionFields<NecessityOptions> = {
  property: 'the name of a check',
  safetyOnly: true,
  way: true,
};

const WITHOUT = {
  same: 'still fails',
  passes: 'passes',
  other: 'other failure',
  undecided: 'undecided',
  impossible: 'undecided',
} as const;

/**
 * Determines which faults a failure needs, by running the trial once without each. If a run is undecided because
 * shrinking left too few operations, it is repeated with all of them: the removed clients may be the ones that show
 * that the check holds.
 */
export function necessity(scenario: Scenario, trial: Trial, options: NecessityOptions): readonly NecessityRow[] {
  checkOptions(options, NECESSITY_OPTIONS, 'necessity');
  return necessityOf(new TrialRuns(scenario), trial, options);
}

export interface TableOptions extends NecessityOptions {
  /** Set if the check does not depend on the time at which faults heal, so that the shrinker's runs can be reused. */
  readonly ignoresHealing?: boolean;
}

/** Returns whether the check with this name requires no progress, so that the time at which faults heal is no deadline for it. */
export const isSafetyFailure = (result: RunResult | undefined, property: string): boolean =>
  result?.verdicts.some((verdict) => isCheckNamed(verdict, property) && !isProgress(verdict.kind)) === true;

/** Like `necessity`. Once `stop` returns true, the remaining faults are not tested. */
export function necessityOf(
  runs: TrialRuns,
  trial: Trial,
  options: TableOptions,
  stop = (): boolean => false,
): readonly NecessityRow[] {
  const { property, safetyOnly = false, way, ignoresHealing = false } = options;
  // Keep the time from which liveness is required. Otherwise a harmless fault looks necessary only because it heals
  // last.
  const evaluation = ignoresHealing ? {} : livenessStart(runs.scenario, trial);
  const answerTo = (rest: Trial): Pick<NecessityRow, 'without' | 'hasSameCheck'> => {
    const outcome = runs.confirmed({ ...rest, ...evaluation });
    const answer = answerOf(outcome, property, safetyOnly, way);
    const hasSameCheck = answer === 'other' && answerOf(outcome, property, safetyOnly) === 'same';
    return { without: WITHOUT[answer], ...(hasSameCheck && { hasSameCheck }) };
  };
  const { limited, ...unlimited } = trial;
  const rows = trial.faults.map((fault) => {
    const faults = withoutFault(trial.faults, fault.id);
    const left = stop() ? { without: 'not tested' as const } : answerTo({ ...trial, faults });
    const answer = left.without === 'undecided' && limited !== undefined ? answerTo({ ...unlimited, faults }) : left;
    return { id: fault.id, text: faultText(fault), fault: faultJson(fault), ...answer };
  });
  if (rows.length < 2 || rows.some(({ without }) => without !== 'still fails') || stop()) return rows;
  const withoutAll = answerTo({ ...trial, faults: [] }).without;
  return rows.map((row) => ({ ...row, withoutAll }));
}

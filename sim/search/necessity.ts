/** The necessity table: for each fault of a failing trial, what happens without it. */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { faultText, withoutFault } from '../faults/core/schedule.ts';
import { faultJson } from '../faults/core/fault-json.ts';
import type { Scenario } from '../run/scenario.ts';
import { answerOf } from './oracle.ts';
import { owedSince } from './liveness-start.ts';
import { attempt, type Trial } from './trial.ts';

export interface NecessityRow {
  readonly id: string;
  /** One line for people. */
  readonly text: string;
  /** The fault, as `parseSchedule` reads it. */
  readonly fault: Readonly<Record<string, unknown>>;
  /** What becomes of the run without this fault; of all its operations, where those left decide nothing. */
  readonly without: 'passes' | 'still fails' | 'other failure' | 'undecided';
}

export interface NecessityOptions {
  /** Name of the check. */
  readonly property: string;
  /** Judge safety only. Default false. */
  readonly safetyOnly?: boolean;
  /** In which way it is violated; another way is another failure. Default: in any. */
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
 * One run for each fault. Where so few operations are left that it decides nothing, another with all of them: clients that the failure
 * does not need may be those who would have shown that all is well.
 */
export function necessity(scenario: Scenario, trial: Trial, options: NecessityOptions): readonly NecessityRow[] {
  checkOptions(options, NECESSITY_OPTIONS, 'necessity');
  const { property, safetyOnly = false, way } = options;
  // Progress stays owed where it was: else a fault that did nothing is to blame for being the last to heal.
  const judged = owedSince(scenario, trial);
  const answerTo = (without: Trial): NecessityRow['without'] =>
    WITHOUT[answerOf(attempt(scenario, without, judged), property, safetyOnly, way)];
  const { limited, ...unlimited } = trial;
  return trial.faults.map((fault) => {
    const faults = withoutFault(trial.faults, fault.id);
    const left = answerTo({ ...trial, faults });
    const without = left === 'undecided' && limited !== undefined ? answerTo({ ...unlimited, faults }) : left;
    return { id: fault.id, text: faultText(fault), fault: faultJson(fault), without };
  });
}

/** Notices schedules that give different results in two runs, which invalidates a search. */
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import type { SearchSpace, Trial } from '../../sim/internal.ts';
import type { TriagedOutcome } from '../../sim/search/known/triage.ts';
import { runSchedule, type ScheduleOptions } from '../../sim/search/tasks.ts';
import { divergentFieldOf } from '../../sim/search/trials/determinism.ts';
import { optionsOf } from '../../sim/search/trials/trial.ts';
import type { Caller } from '../host/option-names.ts';

type Setting = Caller & { readonly hasPrograms?: boolean };

export class DivergenceWatch {
  private readonly warn: (warning: Warning) => void;
  private readonly setting: Setting;
  /** The field is named only once, so that other warnings keep their place. */
  private hasNamedField = false;

  constructor(warn: (warning: Warning) => void, setting: Setting) {
    this.warn = warn;
    this.setting = setting;
  }

  /** Runs a schedule, and counts it in its coverage if it cannot be repeated. */
  runSchedule(space: SearchSpace, index: number, options: Omit<ScheduleOptions, 'diverged'>): TriagedOutcome {
    const differences: boolean[] = [];
    const outcome = runSchedule(space, index, { ...options, diverged: (isRepeated) => differences.push(isRepeated) });
    if (differences.length === 0) return outcome;
    if (!differences.includes(true)) return this.withGap(outcome);
    this.warnOfField(space, space.trialOf(outcome));
    return { ...outcome, coverage: { ...outcome.coverage, unrepeatable: 1 } };
  }

  /** Names the field of the state in which two runs of a trial differ. Programs have no such fields. */
  warnOfField({ scenario }: SearchSpace, trial: Trial): void {
    if (this.hasNamedField || this.setting.hasPrograms) return;
    this.hasNamedField = true;
    const field = divergentFieldOf(scenario, optionsOf(trial));
    if (field !== undefined)
      this.warn(diagnostic('unrepeatable-schedule', trial.seed, `two runs with seed ${trial.seed} differ: ${field}`));
  }

  /** Only the schedule's first run has differed. Its coverage keeps that gap, also through a merge of shards. */
  private withGap(outcome: TriagedOutcome): TriagedOutcome {
    const { index, seed, schedule, coverage } = outcome;
    const advice = this.setting.isForTest
      ? ''
      : '. --check-determinism compares a sample of the schedules event by event';
    const message = `the schedule with seed ${seed} gave different results in two runs, so the scenario may not be deterministic${advice}`;
    const gap = { ...diagnostic('unrepeatable-schedule', seed, message), count: 1, index, seed, schedule };
    return { ...outcome, coverage: { ...coverage, workWarnings: [...(coverage.workWarnings ?? []), gap] } };
  }
}

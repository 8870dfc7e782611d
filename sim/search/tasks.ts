/** The two kinds of work that a coordinator hands out. Their results do not depend on the worker or on its earlier tasks. */
import { parseSchedule } from '../faults/core/schedule.ts';
import { outcomeFrom, type SearchOutcome } from './coverage/outcome.ts';
import type { FindingIdentity } from './known/known-finding.ts';
import { triaged, type TriagedOutcome } from './known/triage.ts';
import type { Wanted } from './results/findings.ts';
import { findNew, runnerFor, type AnalysisOptions, type Investigated } from './results/investigate.ts';
import type { Evaluating, SearchSpace } from './strategies/search.ts';
import type { PilotProgress } from './strategies/sources.ts';
import { addCounts, RunCounter } from './trials/run-counter.ts';
import { defaultBudget, exampleBudget, hasPrograms, type InvestigationBudget } from './trials/shrink-budget.ts';
import type { Repeat } from './trials/trial-runs.ts';
import type { Trial } from './trials/trial.ts';

export interface ScheduleOptions extends Omit<Evaluating, 'keep' | 'counter'> {
  readonly known?: readonly FindingIdentity[] | undefined;
  /** Called before each run that distinguishes a known finding from a new one. */
  readonly beforeRerun?: (trial: Trial) => void;
}

/** Runs a schedule, and separates its known findings from its other failures. */
export function runSchedule(space: SearchSpace, index: number, options: ScheduleOptions): TriagedOutcome {
  const { known = [], beforeRerun } = options;
  const counter = new RunCounter('decide');
  const runner = runnerFor(space, space.seedAt(index));
  runner.counter.purpose = 'known';
  const evaluated = space.evaluate(index, { ...options, counter, keep: (trial, failed) => runner.add(trial, failed) });
  const outcome = triaged(evaluated, space, runner, known, beforeRerun);
  // These schedules share one run without faults, so its place in the count would depend on the workers.
  const sharesBaseline = space.options.strategy === 'systematic' && hasPrograms(space.nemesis.topology);
  const own = sharesBaseline ? addCounts([counter.counts], ['schedule']) : counter.counts;
  return { ...outcome, runsByPurpose: addCounts([own, runner.counter.counts]) };
}

/** A request to shrink the violation of one check in one schedule. */
export interface InvestigationRequest extends Wanted, InvestigationBudget {
  /** The faults to start from, if they are known. Generating them again may take a pilot run. */
  readonly schedule?: SearchOutcome['schedule'] | undefined;
}

interface FailureOptions extends Pick<AnalysisOptions, 'stop' | 'known' | 'errorText' | 'progress'> {
  /** Receives the faults before they run. */
  readonly publish?: PilotProgress;
  readonly repeat?: Repeat | undefined;
  /** Called if the failure does not occur again. */
  readonly vanished?: (trial: Trial) => void;
}

/** Returns the trial with this index. If its faults are known, no pilot runs. */
export const trialAt = (
  space: SearchSpace,
  { index, schedule }: Pick<InvestigationRequest, 'index' | 'schedule'>,
  progress?: PilotProgress,
): Trial =>
  space.ownTrialAt(index) ??
  (schedule ? { ...space.inputsAt(index), faults: parseSchedule(schedule) } : space.trial(index, progress));

/** Repeats a failure, and then shrinks and explains it. */
export function investigateFailure(
  space: SearchSpace,
  request: InvestigationRequest,
  { publish, repeat, vanished, ...options }: FailureOptions,
): Investigated {
  const { index, property, stage, futures } = request;
  const drawn = trialAt(space, request, publish);
  publish?.(drawn.faults);
  const runs = runnerFor(space, drawn.seed, repeat);
  const { trial } = space.decided({ trial: drawn, outcome: runs.of(drawn) }, runs.scenario);
  const failing = runs.of(trial);
  const outcome = outcomeFrom(index, trial, failing, space.safetyOnly);
  const followsCost = request.followsCost === true && request.minimiseRuns > 0;
  const budget = followsCost ? defaultBudget(space.nemesis.topology, failing.result) : request.minimiseRuns;
  const minimiseRuns = stage === 'example' ? exampleBudget({ ...request, minimiseRuns: budget }, outcome) : budget;
  // A failure that a known finding has masked shows only in a rerun.
  const isThere = outcome.violated.includes(property) || (options.known?.length ?? 0) > 0;
  if (!isThere) vanished?.(trial);
  const inquiry = {
    space,
    runs,
    property,
    options: { ...options, minimiseRuns, futures, isTriggerOnly: stage === 'trigger' },
  };
  const finding = isThere ? findNew(inquiry, outcome) : undefined;
  return { ...(finding && { finding }), runs: runs.count, runsByPurpose: runs.counter.counts };
}

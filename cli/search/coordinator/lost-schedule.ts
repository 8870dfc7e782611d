/**
 * Builds unshrunk findings for schedules that cannot be rerun without losing another worker. This runs on the main
 * thread, which has no watchdog, so it must never start a pilot run.
 */
import { stableName } from '../../../sim/base/violation-names.ts';
import {
  parseSchedule,
  scheduleJson,
  type Finding,
  type SearchOutcome,
  type SearchSpace,
  type Trial,
} from '../../../sim/index.ts';
import type { FindingIdentity } from '../../../sim/search/known/known-finding.ts';
import { triagedLoss } from '../../../sim/search/known/triage.ts';
import type { Wanted } from '../../../sim/search/results/findings.ts';
import { causesOf } from '../../../sim/search/trials/signature.ts';
import { outcomeFrom } from '../../../sim/search/coverage/outcome.ts';
import { ENDS_WITHOUT_ERROR } from '../../../sim/search/trials/trial.ts';
import type { LostWorker } from '../../../harness/threads/watchdog.ts';
import type { Investigation, ScheduleJson } from '../base/search-task.ts';
import { lossText } from '../../host/lost-runs.ts';

export interface Lost {
  readonly outcome: SearchOutcome;
  readonly finding: Finding;
}

/** What happened to a worker, and the faults of its schedule if they are known. */
interface Loss {
  readonly message: string;
  readonly schedule: ScheduleJson | undefined;
}

/** Returns the outcome and the finding for a schedule whose run killed or hung its worker. */
export function lostSchedule(
  space: SearchSpace,
  index: number,
  { code, message: why, schedule }: Loss & Pick<LostWorker, 'code'>,
  known: readonly FindingIdentity[] = [],
): Lost {
  const property = `${ENDS_WITHOUT_ERROR}: ${stableName({ code })}`;
  const trial = trialOf(space, index, schedule);
  const finding = asDrawn(space, trial, { index, property }, `it ${why}, so its worker was terminated`);
  return {
    outcome: triagedLoss(outcomeFrom(index, trial, { error: why, broken: property }, space.safetyOnly, space), known),
    // Failures with the same reason form one finding, regardless of their faults.
    finding: { ...finding, violation: { code }, causes: [], identities: [{ check: property }] },
  };
}

/** Returns the outcome of a schedule that was too slow. That depends on the host, so it is no finding. */
export function slowSchedule(space: SearchSpace, index: number, lost: LostWorker): SearchOutcome {
  const outcome = outcomeFrom(index, trialOf(space, index, lost.schedule), {}, space.safetyOnly);
  const reasons = [{ text: `the run ${lossText(lost)}`, runs: 1 }];
  const coverage = { ...outcome.coverage, reasons };
  return { ...outcome, status: 'undecided', violated: [], ways: [], undecided: [ENDS_WITHOUT_ERROR], coverage };
}

/** Returns the finding for a violation whose unshrunk rerun killed or hung the worker. */
export const unshrunkFinding = (space: SearchSpace, wanted: Wanted, { message, schedule }: Loss): Finding =>
  asDrawn(space, trialOf(space, wanted.index, schedule), wanted, `violated, but the rerun for its report ${message}`);

/** Marks a finding whose shrinking was skipped as `stopped` rather than out of budget. */
export function notMinimised({ finding, ...rest }: Investigation): Investigation {
  if (finding === undefined) return rest;
  const minimising = { ...finding.minimising, ended: 'stopped' as const };
  return { ...rest, finding: { ...finding, minimising, noRegression: 'the failure was not shrunk' } };
}

interface LostTrial extends Trial {
  readonly faultsUnknown?: true;
}

function trialOf(space: SearchSpace, index: number, known: ScheduleJson | undefined): LostTrial {
  const run = space.inputsAt(index);
  if (known !== undefined) return { ...run, faults: parseSchedule(known) };
  const { strategy = 'alternate' } = space.options;
  const needsPilot =
    strategy === 'systematic' || !['random', 'faultless', 'single'].includes(space.turnAt(index).source);
  return needsPilot ? { ...run, faults: [], faultsUnknown: true } : space.trial(index);
}

function asDrawn(space: SearchSpace, trial: LostTrial, { index, property }: Wanted, message: string): Finding {
  const { seed, params, faults, faultsUnknown } = trial;
  const schedule = scheduleJson(faults);
  return {
    property,
    signature: property,
    message: faultsUnknown ? `${message}; the faults that it had chosen were lost with it` : message,
    count: 1,
    index,
    seed,
    drawn: schedule,
    schedule,
    ...(faultsUnknown && { faultsUnknown }),
    causes: causesOf(faults, space.nemesis.topology.nodes),
    broken: { seed, params },
    minimising: { runs: 0, steps: {}, ended: 'budget' },
    necessity: [],
    noRegression: 'its run cannot be repeated without losing a worker',
  };
}

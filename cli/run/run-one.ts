/** Runs or replays one scenario, and writes its repro and HTML report. */
import { leadingVerdict } from '../../explain/facts/headline.ts';
import { codedWarnings } from '../../reports/model/run-outline.ts';
import { dockerTexts } from '../../reports/views/docker-terms.ts';
import { reviewWarnings, type WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import { join } from 'node:path';
// The global would load this module after V8's flags have changed, and so without its precompiled code.
import { performance } from 'node:perf_hooks';
import { replay, replayOptionsOf, reproOf, run, type Fault, type RunOptions } from '../../sim/index.ts';
import type { Scenario } from '../../sim/index.ts';
import { contrastOf } from '../../reports/model/contrast.ts';
import { replayOutcome, violationChanges } from '../../sim/run/replay.ts';
import { withSharedBaseline } from '../../sim/run/shared-baseline.ts';
import type { ReportEntry, RunEntry } from '../../reports/index.ts';
import { summariseRun } from '../../reports/summary/run-summary.ts';
import { runWarnings } from '../../reports/summary/warnings.ts';
import { abridged } from './abridge.ts';
import { explainRun } from '../../harness/pages/explain-run.ts';
import type { KeptRepro } from './kept-repro.ts';
import { runForList } from './listed-run.ts';
import { noteVerdicts } from './partial-run.ts';
import { recordedReplay } from '../../harness/pages/recordings.ts';
import { comparedWithRepro } from './stale-repro.ts';
import { commandFor, replayCommandFor } from '../../harness/load/command-text.ts';
import { messageOf } from '../../harness/host/error-location.ts';
import type { writeAtomically } from '../../harness/host/files.ts';
import { ExitCode, statusFor } from '../host/exit-codes.ts';
import { resolveScenarios } from '../load/load-scenario.ts';
import { type LoadedScenario, isComposeFile, hasPrograms } from '../../harness/load/loaded-scenario.ts';
import { nameOfRun } from '../../harness/pages/file-names.ts';
import type { PlannedReports } from '../../harness/pages/related-reports.ts';
import { needsCallLog, unrecorded } from '../../explain/reruns/repeat-run.ts';
import { sourceFor } from '../../harness/load/source-fields.ts';
import { orAborted } from '../../sim/run/aborted-run.ts';
import type { JobContext } from '../host/job-context.ts';
import { simulate } from '../host/simulate.ts';
import { ReportAttempt, type ReportPlan } from './report-attempt.ts';
import { exitOf } from '../host/print-error.ts';

/** The settings shared by all scenarios of a command. They are plain data, so that they can be sent to threads. */
export interface RunPlan extends ReportPlan {
  /** The seed. If absent, each scenario uses its own. */
  readonly seed?: string | undefined;
  readonly params: Readonly<Record<string, unknown>>;
  readonly faults: readonly Fault[] | undefined;
  /** The repro that the faults come from. Its parameters and its load apply too. */
  readonly kept?: KeptRepro | undefined;
  /** The reports that others may link to before they are written. */
  readonly planned?: PlannedReports | undefined;
  readonly out: string;
  /** The wall-clock timeout of one run, in milliseconds. */
  readonly limit: number;
  /**
   * Whether there is one scenario and only list output. If so, an error is thrown instead of being returned as an
   * entry.
   */
  readonly lone: boolean;
  /** Whether only the list and HTML reporters are active, for which abridged entries suffice. */
  readonly isBrief: boolean;
  /** Whether a reporter shows the operations of a run. If none does, a long run may drop them. */
  readonly needsHistory: boolean;
  /** Whether a reporter shows the summary of each run. */
  readonly summary: boolean;
  /** Whether the command has one scenario. A passing one is then compared with the scenario that it fixes. */
  readonly isSingle?: boolean;
  /** The treatment of warnings, by the name of the scenario. */
  readonly policies?: ReadonlyMap<string, WarningPolicy>;
}

export type Write = typeof writeAtomically;

function runOne(one: LoadedScenario, plan: RunPlan, write: Write, report: ReportAttempt, twin?: Scenario): RunEntry {
  const { params, faults, kind, out, pages } = plan;
  const seed = seedOf(one, plan);
  const repro = plan.kept?.repro;
  const options: RunOptions = {
    ...(repro && replayOptionsOf(repro)),
    seed,
    params: { ...repro?.params, ...params },
    ...(faults === undefined ? {} : { faults, baseline: true, listsFaults: repro === undefined }),
  };
  // Tests ensure that tracing does not change the digest of a bundled scenario or of programs. A user's actors can mutate
  // the messages that a trace keeps, so they must run twice.
  const recorded =
    one.bundle === undefined || runsPrograms(one)
      ? report.step(({ runForPage }) => orAborted(() => runForPage(one, options, kind), messageOf))
      : undefined;
  // The summary and the warnings need the traffic between nodes. Counting it does not change the run.
  const counted =
    recorded ??
    orAborted(() => (plan.needsHistory ? run : runForList)(one.scenario, { ...options, traffic: true }), messageOf);
  noteVerdicts(counted.verdicts);
  const isComplete = recorded !== undefined && !(runsPrograms(one) && needsCallLog(recorded));
  const paged = isComplete ? recorded : report.record(counted);
  const hasSteps = pages !== undefined || plan.summary || !counted.expectation.met;
  // A quick page of an expected failure is worth further runs only if several faults compete to explain an invariant.
  const isAmbiguous = counted.faults.length > 1 && leadingVerdict(counted)?.kind === 'always';
  const isQuick = kind === 'quick' && counted.expectation.met && paged?.trace && !runsPrograms(one) && !isAmbiguous;
  const { result } = explainRun(unrecorded(counted), one, {
    record: () => paged,
    hasSteps,
    ...(isQuick && { mayRerun: false }),
  });
  const name = nameOfRun(result, Object.keys(params).length > 0 || faults !== undefined);
  let replayCommand = commandOf(one, plan);
  if (!result.expectation.met || (result.status === 'violated' && pages !== undefined)) {
    const folder = pages ?? out;
    const file = join(folder, `${name}.repro.json`);
    const repro = `${JSON.stringify(reproOf(result, sourceFor(one, folder)), null, 2)}\n`;
    for (const path of [file, join(folder, 'last.repro.json')]) write(path, repro);
    replayCommand = replayCommandFor(file);
  }
  const summary = plan.summary ? { summary: summariseRun(counted) } : {};
  const compared = plan.kept === undefined ? { result } : comparedWithRepro(result, one, plan.kept, params);
  const warnings = runWarnings({ ...counted, diagnostics: compared.result.diagnostics });
  const review = reviewWarnings(codedWarnings(warnings), plan.policies?.get(result.scenario));
  const contrast = twin && result.status === 'held' && contrastOf(result, run(twin, { seed: plan.seed ?? twin.seed }));
  const entry: RunEntry = {
    ...compared,
    ...((review.warnings.length > 0 || review.accepted) && { result: { ...compared.result, review } }),
    replayCommand,
    ...summary,
    ...(contrast && { contrast }),
    ...inDocker(one, result),
    warnings,
  };
  return report.finish(entry, { name, planned: plan.planned, recorded: paged }, hasSteps);
}

/** Returns the bundled scenario that a bundled one fixes, if a reporter shows their comparison and both run as written. */
async function brokenTwinOf({ scenario, file }: LoadedScenario, plan: RunPlan): Promise<Scenario | undefined> {
  const [name] = scenario.fixes ?? [];
  const isAsWritten = plan.faults === undefined && Object.keys(plan.params).length === 0;
  const isShown = plan.isSingle === true && (plan.summary || plan.pages !== undefined);
  if (name === undefined || file !== undefined || !isAsWritten || !isShown) return undefined;
  return (await resolveScenarios([name]))[0]?.scenario;
}

const runsPrograms = ({ bundle = '' }: LoadedScenario): boolean => hasPrograms(bundle);

const sharingBaseline = (one: LoadedScenario): LoadedScenario =>
  runsPrograms(one) ? { ...one, scenario: withSharedBaseline(one.scenario) } : one;

const seedOf = ({ scenario }: LoadedScenario, { seed }: Pick<RunPlan, 'seed'>): string => seed ?? scenario.seed;

/** Returns the command that repeats the run, including any `--faults`. */
const commandOf = (one: LoadedScenario, plan: RunPlan): string =>
  commandFor(one, {
    seed: seedOf(one, plan),
    params: plan.params,
    ...(plan.faults === undefined ? {} : { faults: plan.kept?.path ?? JSON.stringify(plan.faults) }),
  });

/**
 * Runs a scenario and returns scenario errors as an entry, so that the other scenarios still run. Internal errors are
 * thrown.
 */
export async function runForEntry(loaded: LoadedScenario, plan: RunPlan, context: JobContext): Promise<ReportEntry> {
  const one = sharingBaseline(loaded);
  const report = await ReportAttempt.begin(one, plan, context);
  const twin = await brokenTwinOf(one, plan);
  const began = performance.now();
  const entry = await simulate(() => runOne(one, plan, context.write, report, twin)).catch((error: unknown) =>
    brokenEntry(one, plan, error),
  );
  return { ...(plan.isBrief ? abridged(entry) : entry), elapsedMs: performance.now() - began };
}

/** Returns the entry for a scenario's error, or throws the error if it ends the command. */
export function brokenEntry(one: LoadedScenario, plan: RunPlan, error: unknown): ReportEntry {
  const { code, message } = exitOf(error);
  if (plan.lone || code === ExitCode.internal) throw error;
  return {
    scenario: one.scenario.name,
    seed: seedOf(one, plan),
    error: message,
    status: statusFor(code),
    replayCommand: commandOf(one, plan),
    ...(code === ExitCode.undecided && { isSlow: true }),
  };
}

/** Replays the repro that was read from `path`. */
export async function replayForEntry(
  loaded: LoadedScenario,
  plan: ReportPlan & KeptRepro & { readonly policy: WarningPolicy },
  context: JobContext,
): Promise<RunEntry> {
  const { repro, path } = plan;
  const one = sharingBaseline(loaded);
  const report = await ReportAttempt.begin(one, plan, context);
  return simulate(() => {
    const atOnce = runsPrograms(one) ? report.step(() => recordedReplay(one.scenario, repro)) : undefined;
    const { outcome, result } = atOnce
      ? { outcome: replayOutcome(atOnce, repro), result: unrecorded(atOnce) }
      : replay(one.scenario, repro);
    const recorded = atOnce ?? report.record(result);
    const explained = explainRun(result, one, { record: () => recorded }).result;
    const compared = comparedWithRepro(explained, one, plan);
    const review = reviewWarnings(codedWarnings(runWarnings(compared.result)), plan.policy);
    const entry = {
      ...compared,
      ...(review.accepted && { result: { ...compared.result, review } }),
      replayCommand: replayCommandFor(path),
      ...inDocker(one, result),
    };
    const release = repro.engine === result.version || repro.digest === result.digest ? {} : { release: repro.engine };
    const checks = outcome === 'another failure' && { checks: violationChanges(result, repro) };
    const comparison = { outcome, recordedDigest: repro.digest, ...release, ...checks };
    return { ...report.finish(entry, { recorded }), replay: comparison };
  });
}

const inDocker = ({ file = '' }: LoadedScenario, { schedule }: RunEntry['result']): Pick<RunEntry, 'docker'> =>
  schedule.length > 0 && isComposeFile(file) ? { docker: dockerTexts(schedule) } : {};

/** Replays a finding, and writes its report. */
import { join } from 'node:path';
import { stepRows } from '../../reports/model/run-sections.ts';
import { replay, type Finding, type Repro, type RunResult, type Scenario } from '../../sim/index.ts';
import { printable } from '../../explain/base/printable.ts';
import { findDivergence } from '../../explain/reruns/divergence.ts';
import { messageOf } from '../host/error-location.ts';
import { isUsageError } from '../host/files.ts';
import { withSharedBaseline } from '../../sim/run/shared-baseline.ts';
import { RunCounter } from '../../sim/search/trials/run-counter.ts';
import type { FindingEntry } from '../../reports/index.ts';
import { dockerTexts } from '../../reports/views/docker-terms.ts';
import { regressionOf, type ScenarioFormat } from '../../reports/search/regression-text.ts';
import { evidenceLines } from '../../reports/evidence/text.ts';
import { explainRun } from '../pages/explain-run.ts';
import { keptRecording, recordedReplay } from '../pages/recordings.ts';
import { unrecorded } from '../../explain/reruns/repeat-run.ts';
import { repeatForPage, writeRunReport, type PageKind } from '../pages/write-reports.ts';
import { type LoadedScenario, isComposeFile, runsPrograms } from '../load/loaded-scenario.ts';
import type { KeptFinding } from './result-files.ts';

export interface ReportTarget {
  readonly folder: string;
  /** The URL of the search's report. */
  readonly index: string;
  readonly one: LoadedScenario;
  /** If it is undefined, the size of the run decides. */
  readonly kind: PageKind | undefined;
}

export const formatOf = ({ file = '' }: Partial<LoadedScenario> = {}): ScenarioFormat =>
  isComposeFile(file) ? { isCompose: true } : { isDesign: /\.ya?ml$/i.test(file) };

const RETEST = 'keep the repro as a regression test; this command fails until the bug is fixed';

const VARIED_TIMING_ROW = ['timing', 'varied by this seed, as on a busy machine'] as const;

/** Recording the states of a longer run takes seconds, so its page repeats the run in the browser by default. */
const MAX_RECORDED_EVENTS = 5_000;

/** Explains why a report is missing. Only a difference between two plain runs changes the status of the search. */
export function missingReport(
  error: unknown,
  repro: Repro,
  scenario: Scenario,
): Pick<FindingEntry, 'evidence' | 'hasDiverged'> {
  if (isUsageError(error)) throw error;
  const divergence = findDivergence(replay(scenario, repro).result, scenario);
  const evidence = [['report', printable(`not written: ${divergence ?? messageOf(error as Error)}`)] as const];
  return { evidence, hasDiverged: divergence !== undefined };
}

/** A finding without a repro has no report. */
export function withPage(kept: KeptFinding, target: ReportTarget): FindingEntry {
  const { finding, replayCommand } = kept;
  if (finding.repro === undefined) return { finding, replayCommand };
  try {
    return writePage(finding.repro, kept, target);
  } catch (error) {
    return { finding, replayCommand, ...missingReport(error, finding.repro, target.one.scenario) };
  }
}

/** The scenario's question and its expectation are about its own faults, and not about those that a search has found. */
const asFinding = (result: RunResult, { property }: Finding): RunResult => ({
  ...result,
  ...(result.experiment === undefined && {
    question: `A search found this violation of “${property}”.`,
    expectation: { text: 'holds', checks: [], met: false, why: `violated: ${property}` },
  }),
});

function writePage(
  repro: Repro,
  { finding, base, replayCommand, retestCommand }: KeptFinding,
  { folder, index, one: given, kind: chosen }: ReportTarget,
): FindingEntry {
  const whole = runsPrograms(given) ? (keptRecording(repro) ?? recordedReplay(given.scenario, repro)) : undefined;
  // The count must not depend on what this thread has kept from earlier tasks.
  const counter = new RunCounter('report');
  if (whole !== undefined) counter.add(whole.engine.events);
  const scenario = runsPrograms(given) ? withSharedBaseline(given.scenario) : given.scenario;
  const one = { ...given, scenario: counter.watch(scenario) };
  const replayed = whole === undefined ? replay(one.scenario, repro).result : unrecorded(whole);
  const kind = chosen ?? (replayed.engine.events > MAX_RECORDED_EVENTS ? 'quick' : 'recorded');
  const { result, verdict, at, recorded } = explainRun(asFinding(replayed, finding), one, {
    finding,
    record: (dated) => whole ?? repeatForPage(one, dated, kind),
  });
  const regression =
    retestCommand === undefined ? regressionOf(finding, formatOf(one)) : { advice: RETEST, lines: [retestCommand] };
  const entry = {
    result,
    replayCommand,
    ...(regression && { regression }),
    ...(formatOf(one).isCompose && { docker: dockerTexts(result.schedule) }),
  };
  const page = writeRunReport(folder, one, entry, { name: base, index, kind, found: finding, recorded });
  return {
    finding: at === undefined ? finding : { ...finding, at },
    replayCommand,
    steps: result.evidence === undefined ? stepRows(result) : [],
    evidence: [...(result.hasVariedTiming ? [VARIED_TIMING_ROW] : []), ...evidenceLines(result, verdict)],
    runsByPurpose: counter.counts,
    page,
    pagePath: join(folder, page),
  };
}

/** Replays a finding, and writes its report. */
import { join } from 'node:path';
import { replay } from '../../sim/index.ts';
import { VARIED_TIMING_WARNING } from '../../sim/base/varied-timing-warning.ts';
import type { FindingEntry } from '../../reports/index.ts';
import { dockerTexts } from '../../reports/analysis/docker-terms.ts';
import { violationTime } from '../../reports/analysis/violation-time.ts';
import { regressionOf, type ScenarioFormat } from '../../reports/search/regression-text.ts';
import { evidenceLines } from '../../reports/evidence/text.ts';
import { stepRows } from '../../reports/formats/text.ts';
import { isComposeFile } from '../compose/files.ts';
import { withDatedLoss } from '../run/date-loss.ts';
import { withEvidence } from '../run/evidence.ts';
import { keptRecording, recordedReplay } from '../run/recordings.ts';
import { withServiceRequests } from '../run/service-requests.ts';
import { withSteps } from '../run/steps.ts';
import type { PageKind } from '../args/shared-options.ts';
import { unrecorded } from '../html/repeat-run.ts';
import { repeatForPage, writeRunReport } from '../html/write-reports.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import type { KeptFinding } from './result-files.ts';
import { runsPrograms } from './search-plan.ts';

export const formatOf = ({ file = '' }: Partial<LoadedScenario> = {}): ScenarioFormat =>
  isComposeFile(file) ? { isCompose: true } : { isDesign: /\.ya?ml$/i.test(file) };

const VARIED_TIMING_ROW = ['timing', 'varied by this seed, as on a busy machine'] as const;

export interface Where {
  readonly folder: string;
  /** The URL of the search's report. */
  readonly index: string;
  readonly one: LoadedScenario;
  readonly kind: PageKind;
}

/** A run that threw an error has no result, and therefore no report. */
export function withPage(
  { finding, base, replayCommand }: KeptFinding,
  { folder, index, one, kind }: Where,
): FindingEntry {
  const { repro } = finding;
  if (repro === undefined) return { finding, replayCommand };
  const whole = runsPrograms(one) ? (keptRecording(repro) ?? recordedReplay(one.scenario, repro)) : undefined;
  const replayed = whole === undefined ? replay(one.scenario, repro).result : unrecorded(whole);
  const result = withDatedLoss(
    { ...replayed, leadingCheck: finding.property },
    one.scenario,
    replayed.verdicts.find(({ check }) => check === finding.property),
  );
  const recorded = whole ?? repeatForPage(one, result, kind);
  const regression = regressionOf(finding, formatOf(one));
  const logged = withServiceRequests(result, one.scenario, recorded);
  const explained = withEvidence(logged, one.scenario, finding, formatOf(one).isCompose);
  const entry = {
    result: withSteps(explained, one.scenario, recorded),
    replayCommand,
    ...(regression && { regression }),
    ...(formatOf(one).isCompose && { docker: dockerTexts(result.schedule) }),
  };
  const page = writeRunReport(folder, one, entry, { name: base, index, kind, found: finding, recorded });
  const verdict = result.verdicts.find(({ check }) => check === finding.property);
  const at = verdict === undefined ? undefined : violationTime(verdict, result);
  return {
    finding: at === undefined ? finding : { ...finding, at },
    replayCommand,
    evidence: [
      ...(result.warnings.includes(VARIED_TIMING_WARNING) ? [VARIED_TIMING_ROW] : []),
      ...(explained.evidence === undefined ? stepRows(entry.result) : []),
      ...evidenceLines(entry.result, verdict),
    ],
    page,
    pagePath: join(folder, page),
  };
}

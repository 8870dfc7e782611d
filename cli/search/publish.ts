/**
 * Writes the results of a search, smallest files first: repros and the search file, the search's HTML and Markdown
 * reports, and then a report for each finding.
 */
import { basename, dirname, join } from 'node:path';
import { replay } from '../../sim/index.ts';
import type { FindingEntry, SearchEntry } from '../../reports/index.ts';
import { violationTime } from '../../reports/analysis/violation-time.ts';
import { regressionOf } from '../../reports/search/regression-text.ts';
import { evidenceLines } from '../../reports/evidence/text.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import type { PageKind } from '../args/shared-options.ts';
import { repeatForPage, writeRunReport, writeSearch } from '../html/write-reports.ts';
import { withDatedLoss } from '../run/date-loss.ts';
import { withEvidence } from '../run/evidence.ts';
import { withServiceRequests } from '../run/service-requests.ts';
import type { SearchFile } from './search-file.ts';
import { runCommand, type KeptFinding, type ResultFiles } from './result-files.ts';

const SUFFIX = /(\.search)?\.json$/;

const reportName = (path: string): string => `${basename(path).replace(SUFFIX, '')}.search`;

/** Returns the path of the HTML report that belongs to the search file at `path`. */
export const searchReportPath = (path: string): string => join(dirname(path), `${reportName(path)}.html`);

const isDesign = (one: LoadedScenario | undefined): boolean => /\.ya?ml$/i.test(one?.file ?? '');

/** If `one` is undefined, the scenario is not available and the findings get no reports. */
export function publish(
  file: SearchFile,
  files: ResultFiles,
  one: LoadedScenario | undefined,
  kind: PageKind,
): SearchEntry {
  const folder = dirname(files.path);
  const name = reportName(files.path);
  const kept = files.write(file);
  const entry = entryOf(
    file,
    kept.map(({ finding, replayCommand }) => ({ finding, replayCommand })),
  );
  writeSearch(folder, name, entry);
  if (one === undefined || kept.length === 0) return entry;
  const paged = entryOf(
    file,
    kept.map((finding) => ({
      ...withPage(finding, { folder, index: `${name}.html`, one, kind }),
      isDesign: isDesign(one),
    })),
  );
  writeSearch(folder, name, paged);
  return paged;
}

/**
 * Returns the entry of a search whose files could not be written. Its replay commands contain the faults inline,
 * unshrunk if the shrunk run would need a repro.
 */
export const unpublished = (file: SearchFile, one: LoadedScenario | undefined): SearchEntry =>
  entryOf(
    file,
    file.findings.map((finding) => ({
      finding,
      isDesign: isDesign(one),
      replayCommand: runCommand(finding, JSON.stringify(finding.broken ? finding.schedule : finding.drawn), one, file),
    })),
  );

function entryOf(file: SearchFile, findings: readonly FindingEntry[]): SearchEntry {
  const { unexamined, determinism, changed, parts } = file;
  const planned = parts.map((part) => part.planned ?? NaN).reduce((sum, one) => sum + one, 0);
  return {
    summary: file,
    findings,
    unexamined,
    extent: {
      ...(Number.isNaN(planned) ? {} : { planned }),
      interrupted: parts.some(({ interrupted = false }) => interrupted),
      shards: parts.length,
      of: parts[0]?.of ?? 1,
    },
    ...(changed === undefined ? {} : { changed }),
    ...(determinism === undefined ? {} : { determinism }),
  };
}

export interface Where {
  readonly folder: string;
  /** The URL of the search's report. */
  readonly index: string;
  readonly one: LoadedScenario;
  readonly kind: PageKind;
}

/** A run that threw an error has no result, and therefore no report. */
function withPage({ finding, base, replayCommand }: KeptFinding, { folder, index, one, kind }: Where): FindingEntry {
  const { repro } = finding;
  if (repro === undefined) return { finding, replayCommand };
  const { result: replayed } = replay(one.scenario, repro);
  const result = withDatedLoss(
    replayed,
    one.scenario,
    replayed.verdicts.find(({ check }) => check === finding.property),
  );
  const recorded = repeatForPage(one, result, kind);
  const regression = regressionOf(finding, isDesign(one));
  const entry = {
    result: withEvidence(withServiceRequests(result, one.scenario, recorded), one.scenario, finding),
    replayCommand,
    ...(regression && { regression }),
  };
  const page = writeRunReport(folder, one, entry, { name: base, index, kind, found: finding, recorded });
  const verdict = result.verdicts.find(({ check }) => check === finding.property);
  const at = verdict === undefined ? undefined : violationTime(verdict, result);
  return {
    finding: at === undefined ? finding : { ...finding, at },
    replayCommand,
    evidence: evidenceLines(entry.result, verdict),
    page,
    pagePath: join(folder, page),
  };
}

/**
 * Writes the results of a search, smallest files first: repros and the search file, the search's HTML and Markdown
 * reports, and then a report for the example of each group.
 */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Finding } from '../../../sim/index.ts';
import { failureGroups } from '../../../sim/search/results/groups.ts';
import { inOwnTurn } from '../../../sim/async/own-turn.ts';
import type { FindingEntry, SearchEntry } from '../../../reports/index.ts';
import { runsPrograms, type LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import { LostWorker } from '../../../harness/threads/watchdog.ts';
import { lossText } from '../../host/lost-runs.ts';
import { withPageEngine } from '../../html/engine.ts';
import { writeSearch } from '../../../harness/pages/write-reports.ts';
import { formatOf, withPage, type ReportTarget } from '../../../harness/search/finding-report.ts';
import type { SearchPool } from '../coordinator/search-pool.ts';
import type { SearchFile } from '../../../harness/search/search-file.ts';
import { runCommand, type ResultFiles, type KeptFinding } from '../../../harness/search/result-files.ts';
import { withHostGuard } from '../../host/host-guard.ts';
import { commandWith, entryOf, withReportRuns } from '../../../harness/search/search-results.ts';

/** The threads that ran a search, and the wall-clock timeout of one run in milliseconds. */
export interface WarmWorkers {
  readonly pool: SearchPool;
  readonly limit: number;
}

export type Caveats = Required<Pick<SearchEntry, 'notices' | 'policy'>>;

const SUFFIX = /(\.search)?\.json$/;

const reportName = (path: string): string => `${basename(path).replace(SUFFIX, '')}.search`;

/** Returns the path of the HTML report that belongs to the search file at `path`. */
export const searchReportPath = (path: string): string => join(dirname(path), `${reportName(path)}.html`);

const withoutPage = ({ finding, replayCommand }: KeptFinding, lost: LostWorker): FindingEntry => ({
  finding,
  replayCommand,
  evidence: [['report', `not written, because a run for it ${lossText(lost)}`]],
});

const placeOf = ({ path }: ResultFiles, kind: ReportTarget['kind']): Omit<ReportTarget, 'one'> => ({
  folder: dirname(path),
  index: `${reportName(path)}.html`,
  kind,
});

/**
 * Has a worker write the report of a finding. Returns undefined after an error, so that this thread tries again, and
 * throws it with its type and location. It has no watchdog, so it must not repeat a run that hung.
 */
function reportOnWorker(
  finding: KeptFinding,
  { one, ...where }: ReportTarget,
  warm: WarmWorkers,
): Promise<FindingEntry | undefined> {
  // The plan of a Compose project has functions, which cannot cross threads.
  const { scenario: _, compose: __, ...source } = one;
  return warm.pool
    .report({ finding, where, source }, () => warm.limit)
    .catch((error: unknown) => (error instanceof LostWorker ? withoutPage(finding, error) : undefined));
}

/** Writes the report of a final finding while its search continues, because a worker keeps only a few recordings. */
export async function publishEarly(
  finding: KeptFinding,
  files: ResultFiles,
  { one, kind }: Pick<ReportTarget, 'one' | 'kind'>,
  warm: WarmWorkers,
): Promise<void> {
  const {
    page,
    evidence = [],
    runsByPurpose = {},
  } = (await reportOnWorker(finding, { ...placeOf(files, kind), one }, warm)) ?? {};
  if (page !== undefined) files.reports[finding.base] = { page, evidence, runsByPurpose };
}

function earlyReportOf({ finding, base, replayCommand }: KeptFinding, files: ResultFiles): FindingEntry | undefined {
  const report = files.reports[base];
  if (report?.page === undefined) return undefined;
  const pagePath = join(dirname(files.path), report.page);
  return existsSync(pagePath) ? { finding, replayCommand, ...report, pagePath } : undefined;
}

/** If `one` is undefined, the scenario is not available and the findings get no reports. */
export async function publish(
  file: SearchFile,
  files: ResultFiles,
  one: LoadedScenario | undefined,
  { kind, warm, ...caveats }: Caveats & Pick<ReportTarget, 'kind'> & { readonly warm: WarmWorkers | undefined },
): Promise<SearchEntry> {
  const folder = dirname(files.path);
  const name = reportName(files.path);
  const { findings: kept, warnings } = files.write(file);
  const entry = entryOf(
    file,
    one,
    kept.map(({ finding, replayCommand }) => ({ finding, replayCommand })),
    warnings,
  );
  writeSearch(folder, name, { ...entry, ...caveats });
  if (one === undefined || kept.length === 0) return entry;
  const where = { ...placeOf(files, kind), one: await withPageEngine(one) };
  const examples = new Set(failureGroups(file.findings).map(({ example }) => example));
  const findings: FindingEntry[] = [];
  for (const own of kept) {
    const { finding, replayCommand, retestCommand, remediesCommand } = own;
    const written =
      examples.has(finding) || file.tolerances
        ? (earlyReportOf(own, files) ?? (warm && (await reportOnWorker(own, where, warm))))
        : { finding, replayCommand };
    const triggerCommands = (finding.triggers ?? []).map((trigger) => commandWith(trigger, one, file));
    findings.push({
      ...(written ?? (await inOwnTurn(() => withHostGuard(() => withPage(own, where))))),
      ...formatOf(one),
      canMeasureTolerances: !runsPrograms(one),
      retestCommand,
      remediesCommand,
      triggerCommands,
    });
  }
  const counted = withReportRuns(file, findings);
  files.write(counted);
  const paged = entryOf(counted, one, findings, warnings);
  writeSearch(folder, name, { ...paged, ...caveats });
  return paged;
}

/**
 * Returns the entry of a search whose files could not be written. Its replay commands contain the faults inline,
 * unshrunk if the shrunk run would need a repro.
 */
export function unpublished(file: SearchFile, one: LoadedScenario | undefined): SearchEntry {
  const unsaved = (finding: Finding): FindingEntry => ({
    finding,
    ...formatOf(one),
    replayCommand: runCommand(finding, JSON.stringify(finding.broken ? finding.schedule : finding.drawn), one, file),
  });
  return entryOf(file, one, file.findings.map(unsaved), file.experiments?.warnings.map(unsaved) ?? []);
}

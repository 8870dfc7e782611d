/**
 * Writes the results of an order search: its result file, its HTML and Markdown reports, and a repro and a report for
 * each finding.
 */
import { basename, dirname, join } from 'node:path';
import { replay, type OrderFinding } from '../../../sim/index.ts';
import type { OrderEntry, OrderFindingEntry } from '../../../reports/index.ts';
import { replayCommandFor } from '../../../harness/load/command-text.ts';
import { writeAtomically } from '../../../harness/host/files.ts';
import type { LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import { writeOrders, writeRunReport, type PageKind } from '../../../harness/pages/write-reports.ts';
import { explainRun } from '../../../harness/pages/explain-run.ts';
import type { OrderFile } from '../files/order-file.ts';
import { missingReport, type ReportTarget } from '../../../harness/search/finding-report.ts';
import type { Caveats } from './publish.ts';
import { withHostGuard } from '../../host/host-guard.ts';

/** `path` is the result file. The other files go in the same folder. */
export function publishOrders(
  file: OrderFile,
  path: string,
  one: LoadedScenario,
  kind: PageKind | undefined,
  caveats: Caveats,
): OrderEntry {
  const folder = dirname(path);
  const name = basename(path).replace(/\.json$/, '');
  const findings = file.findings.map((finding, i) =>
    publishFinding(finding, `${name}-${i + 1}`, { folder, index: `${name}.html`, one, kind }),
  );
  const entry: OrderEntry = { summary: file, findings, ...caveats };
  writeAtomically(path, `${JSON.stringify(file, null, 2)}\n`);
  writeOrders(folder, name, entry);
  return entry;
}

/** A run that threw an error has no result, and therefore no repro or report. */
function publishFinding(
  finding: OrderFinding,
  name: string,
  { folder, index, one, kind = 'recorded' }: ReportTarget,
): OrderFindingEntry {
  const { repro } = finding;
  if (repro === undefined) return { finding };
  const text = `${JSON.stringify(repro, null, 2)}\n`;
  const path = join(folder, `${name}.repro.json`);
  writeAtomically(path, text);
  writeAtomically(join(folder, 'last.repro.json'), text);
  const replayCommand = replayCommandFor(path);
  try {
    const { result } = withHostGuard(() => explainRun(replay(one.scenario, repro).result, one));
    const page = writeRunReport(folder, one, { result, replayCommand }, { name, index, kind });
    return { finding, replayCommand, page, pagePath: join(folder, page) };
  } catch (error) {
    const { evidence, hasDiverged } = missingReport(error, repro, one.scenario);
    if (hasDiverged) throw error;
    return { finding, replayCommand, reportError: evidence?.[0]?.[1] };
  }
}

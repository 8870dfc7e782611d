/** Writes and prints the findings of a search, and determines its exit code. */
import { searchJson, searchJunit } from '../../../reports/search/formats.ts';
import { searchOutline } from '../../../reports/search/search-outline.ts';
import type { Warning, WarningPolicy } from '../../../sim/base/warning.ts';
import { SimulationError } from '../../../sim/index.ts';
import { withMismatches } from '../../../sim/search/known/mismatch.ts';
import { searchText, type SearchEntry } from '../../../reports/index.ts';
import type { PageKind } from '../../args/shared-options.ts';
import { Exit, ExitCode, exitCodeFor } from '../../host/exit-codes.ts';
import { writeAtomically } from '../../host/files.ts';
import type { LoadedScenario } from '../../load/load-scenario.ts';
import type { Terminal } from '../../host/terminal.ts';
import { documentOnStdout, paintFor, type Reporter } from '../../run/reporters.ts';
import { publish, searchReportPath, unpublished, type Caveats, type WarmWorkers } from './publish.ts';
import type { SearchFile } from '../files/search-file.ts';
import type { ResultFiles } from '../files/result-files.ts';

export interface Outputs {
  readonly files: ResultFiles;
  /** The scenario, or undefined if it is not available. */
  readonly one: LoadedScenario | undefined;
  readonly pages: PageKind;
  readonly json: boolean;
  readonly policy: WarningPolicy;
  /** The warnings that the search has printed while it ran. */
  readonly notices?: readonly Warning[];
  /**
   * The workers that replay the findings for their reports.
   * @defaultValue This thread replays them.
   */
  readonly warm?: WarmWorkers | undefined;
  /**
   * The formats in which the findings are printed or written. HTML reports are always written.
   * @defaultValue JSON if `json` is set, and otherwise the list.
   */
  readonly reporters?: readonly Reporter[] | undefined;
}

/** Writes the files and prints the findings. The findings are printed even if writing fails. */
export async function deliverSearch(
  searched: SearchFile,
  {
    files,
    one,
    pages,
    json,
    warm,
    policy,
    notices: printed = [],
    reporters = [{ name: json ? 'json' : 'list' }],
  }: Outputs,
  terminal: Terminal,
): Promise<void> {
  const file = withMismatches(searched);
  // Their order would depend on the workers.
  const notices = printed.toSorted((a, b) => (a.message < b.message ? -1 : 1));
  let entry: SearchEntry;
  try {
    entry = await publish(file, files, one, { kind: pages, warm, notices, policy });
  } catch (error) {
    printSearch({ ...unpublished(file, one), notices, policy }, reporters, terminal);
    // The replays for its report are the first runs whose digests an unshrunk finding compares.
    if (error instanceof SimulationError && error.rule === 'determinism')
      throw new Exit(ExitCode.diverged, error.message);
    throw error;
  }
  printSearch({ ...entry, notices, policy }, reporters, terminal);
  terminal.err(`search report: ${searchReportPath(files.path)}`);
  terminal.err(`search file: ${files.path}`);
}

/** Prints or writes the findings for each reporter. */
function printSearch(entry: SearchEntry, reporters: readonly Reporter[], terminal: Terminal): void {
  // `assertHolds` asks for the outline in a file, because it shows the terminal's report to its user.
  const handOver = process.env['ORRERY_OUTLINE_FILE'];
  if (handOver !== undefined) writeAtomically(handOver, JSON.stringify(searchOutline(entry)));
  for (const { name, path } of reporters) {
    if (name !== 'list' && name !== 'json' && name !== 'junit') continue;
    const usesStderr = name === 'list' && documentOnStdout(reporters);
    const paint = paintFor(path === undefined && (usesStderr ? terminal.errColour : terminal.colour));
    const width = path === undefined ? (usesStderr ? terminal.errWidth : terminal.width) : undefined;
    const text =
      name === 'list' ? searchText(entry, { paint, width }) : name === 'json' ? searchJson(entry) : searchJunit(entry);
    if (path !== undefined) writeAtomically(path, `${text}\n`);
    else if (usesStderr) terminal.err(text);
    else terminal.out(text);
  }
}

export const searchExitCode = (file: SearchFile, caveats: Caveats): ExitCode =>
  exitCodeFor(searchOutline({ ...unpublished(file, undefined), ...caveats }).status);

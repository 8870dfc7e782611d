/** Publishes what a search found, says it, and which exit code that is. */
import { Chalk } from 'chalk';
import { inOwnTurn } from '../../programs/realm/own-turn.ts';
import { searchText, type SearchEntry } from '../../reports/index.ts';
import type { PageKind } from '../args/shared-options.ts';
import { ExitCode } from '../host/exit-codes.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { withPageEngine } from '../html/engine.ts';
import type { Terminal } from '../host/terminal.ts';
import { publish, unpublished } from './publish.ts';
import type { SearchFile } from './search-file.ts';
import type { SmallFiles } from './result-files.ts';

export interface Outputs {
  readonly files: SmallFiles;
  /** Absent: the scenario is not at hand. */
  readonly one: LoadedScenario | undefined;
  readonly pages: PageKind;
  readonly json: boolean;
}

/** Writes the files and prints the findings, which it does even where the files cannot be written. */
export async function deliverSearch(
  file: SearchFile,
  { files, one, pages, json }: Outputs,
  terminal: Terminal,
): Promise<void> {
  let entry: SearchEntry;
  try {
    // Before the script for the pages is made, which takes a while.
    files.write(file);
    const hasPages = one !== undefined && file.findings.length > 0;
    const equipped = hasPages ? await withPageEngine(one) : one;
    entry = await inOwnTurn(() => publish(file, files, equipped, pages));
  } catch (error) {
    printSearch(unpublished(file, one), file, json, terminal);
    throw error;
  }
  printSearch(entry, file, json, terminal);
  terminal.err(`search ${files.path}`);
}

/** The findings on stdout, or with `json` the search file itself. */
function printSearch(entry: SearchEntry, file: SearchFile, json: boolean, terminal: Terminal): void {
  if (json) return terminal.out(JSON.stringify(file, null, 2));
  const { green, red, yellow, dim, bold } = new Chalk({ level: terminal.colour ? 1 : 0 });
  terminal.out(searchText(entry, { paint: { good: green, bad: red, warn: yellow, dim, strong: bold } }));
}

/** A run that cannot be repeated spoils the whole search; then what was violated counts, whatever the scenario expects. */
export function searchExitCode({
  schedules,
  held,
  unjudged,
  violated,
  broke,
  undecided,
  notReproduced,
  determinism,
  parts,
}: SearchFile): ExitCode {
  if (notReproduced.length > 0 || (determinism?.diverged.length ?? 0) > 0) return ExitCode.diverged;
  if (violated + broke > 0) return ExitCode.violated;
  if (undecided > 0 || (unjudged > 0 && held === 0)) return ExitCode.undecided;
  if (parts.some(({ interrupted = false }) => interrupted)) return ExitCode.interrupted;
  return schedules === 0 ? ExitCode.nothingMatched : ExitCode.asExpected;
}

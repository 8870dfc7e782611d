/** Writes and prints the findings of a search, and determines its exit code. */
import { dirname, resolve } from 'node:path';
import type { SearchResult } from '../../../harness/host/search-process.ts';
import { searchFormats, type SearchFormats } from '../../../reports/search/formats.ts';
import { searchOutline } from '../../../reports/search/search-outline.ts';
import type { Warning, WarningPolicy } from '../../../sim/base/diagnostics/warning.ts';
import { withMismatches } from '../../../sim/search/known/mismatch.ts';
import type { SearchEntry } from '../../../reports/index.ts';
import { parseReporter } from '../../args/parse-reporter.ts';
import { SEARCH_REPORTERS } from '../../args/search-options.ts';
import type { PageKind } from '../../../harness/pages/write-reports.ts';
import { exitCodeFor, type ExitCode } from '../../host/exit-codes.ts';
import { checkWritable, writeAtomically } from '../../../harness/host/files.ts';
import type { LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import type { Terminal } from '../../host/terminal.ts';
import {
  chosenReporters,
  documentOnStdout,
  paintFor,
  type Reporter,
  type ReporterArguments,
} from '../../run/reporters.ts';
import { publish, searchReportPath, unpublished, type WarmWorkers } from './publish.ts';
import type { SearchFile } from '../../../harness/search/search-file.ts';
import type { ResultFiles } from '../../../harness/search/result-files.ts';
import { CALLER, outlineFile } from '../../host/caller.ts';

export interface Outputs {
  readonly files: ResultFiles;
  /** The scenario, or undefined if it is not available. */
  readonly one: LoadedScenario | undefined;
  readonly pages: PageKind | undefined;
  readonly policy: WarningPolicy;
  /** The warnings that the search has printed while it ran. */
  readonly notices?: readonly Warning[];
  /**
   * The workers that replay the findings for their reports.
   * @defaultValue This thread replays them.
   */
  readonly warm?: WarmWorkers | undefined;
  /** The formats in which the findings are printed or written. HTML reports are always written. */
  readonly reporters: readonly Reporter[];
  readonly verbose: boolean | undefined;
  readonly isMerged?: boolean;
  /** Gets the result, for a command that has started the search. */
  readonly onEnd?: ((entry: SearchEntry) => void) | undefined;
}

/** @throws ConfigError if a reporter is unknown, or its file cannot be written. */
export function searchReporters(args: Pick<ReporterArguments, 'reporter' | 'json'>): readonly Reporter[] {
  for (const word of args.reporter ?? []) {
    const { path } = parseReporter(word, SEARCH_REPORTERS);
    if (path !== undefined) checkWritable(dirname(path), '--reporter');
  }
  return chosenReporters({ ...args, out: '' }, process.env['GITHUB_ACTIONS'] === 'true');
}

/** Writes the files, prints the findings and returns the exit code. The findings are printed even if writing fails. */
export async function deliverSearch(
  searched: SearchFile,
  { files, one, pages, warm, policy, notices: printed = [], reporters, verbose = false, isMerged, onEnd }: Outputs,
  terminal: Terminal,
): Promise<ExitCode> {
  const file = withMismatches(searched);
  // Their order would depend on the workers.
  const notices = printed.toSorted((a, b) => (a.message < b.message ? -1 : 1));
  const print = (published: SearchEntry): void => {
    const whole = { ...published, notices, policy };
    answerTest(whole, one);
    printFormats(searchFormats({ ...whole, ...CALLER, isMerged }, verbose), reporters, terminal);
  };
  let entry: SearchEntry;
  try {
    entry = await publish(file, files, one, { kind: pages, warm, notices, policy });
  } catch (error) {
    print(unpublished(file, one));
    throw error;
  }
  print(entry);
  onEnd?.(entry);
  terminal.err(`search report: ${searchReportPath(files.path)}`);
  // The file of a shard is the input of `orrery merge`.
  if (verbose || file.parts.some(({ of }) => of > 1)) terminal.err(`search file: ${files.path}`);
  return exitCodeFor(searchOutline({ ...entry, notices, policy }).status);
}

/** Passes the result to `assertHolds`, if that has started the search. */
function answerTest(entry: SearchEntry, one: LoadedScenario | undefined): void {
  const path = outlineFile();
  if (path === undefined) return;
  const { files = [] } = entry.summary.coverage;
  const result: SearchResult = {
    outline: searchOutline(entry),
    files: files.map((own) => ({ ...own, file: resolve(dirname(one?.file ?? ''), own.file) })),
  };
  writeAtomically(path, JSON.stringify(result));
}

/** Prints or writes the findings for each reporter. */
export function printFormats(formats: SearchFormats, reporters: readonly Reporter[], terminal: Terminal): void {
  for (const { name, path } of reporters) {
    if (name === 'html' || name === 'silent') continue;
    // GitHub reads workflow commands from either stream.
    const usesStderr = (name === 'list' || name === 'github') && documentOnStdout(reporters);
    const paint = paintFor(path === undefined && (usesStderr ? terminal.errColour : terminal.colour));
    const width = path === undefined ? (usesStderr ? terminal.errWidth : terminal.width) : undefined;
    const text = formats[name]({ paint, width });
    if (path !== undefined) writeAtomically(path, `${text}\n`);
    else if (text === '') continue;
    else if (usesStderr) terminal.err(text);
    else terminal.out(text);
  }
}

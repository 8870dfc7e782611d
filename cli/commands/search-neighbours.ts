/** Decides a run that has passed the repro of another release with changed code, as `search --from` would. */
import { printable } from '../../explain/base/printable.ts';
import { nameOnCommandLine } from '../../harness/load/command-text.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { reproPath } from '../../harness/load/read-repro.ts';
import type { SearchEntry } from '../../reports/index.ts';
import { PLAIN_SEARCH } from '../args/search-options.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import type { KeptRepro } from '../run/kept-repro.ts';

export interface NeighbourArguments {
  readonly param?: readonly string[] | undefined;
  readonly jobs?: number | undefined;
  readonly timeout: string;
  readonly out: string;
}

/**
 * Returns the repro whose run stands for `kept`: a new one if a neighbour fails, and otherwise `kept` itself. It has
 * `neighboursHold` if the search has reached that result.
 */
export async function searchNeighbours(
  one: LoadedScenario,
  kept: KeptRepro,
  { param, jobs, timeout, out }: NeighbourArguments,
  terminal: Terminal,
): Promise<KeptRepro> {
  const { path, repro } = kept;
  terminal.err(printable(`${path} passes, but Orrery ${repro.engine} wrote it; searching similar schedules`));
  const { searchLoaded } = await import('./search.ts');
  let failure: SearchEntry['findings'][number] | undefined;
  const search = { ...PLAIN_SEARCH, scenario: nameOnCommandLine(one), from: [path], seed: one.scenario.seed };
  // A run accepts no known findings.
  const settings = { param, jobs, timeout, out, known: false, bail: true, shrink: true, json: false, reporters: [] };
  const code = await searchLoaded(
    one,
    { ...search, ...settings, onEnd: ({ findings }) => ([failure] = findings) },
    terminal,
  );
  if (code === ExitCode.interrupted) throw new Exit(code, 'interrupted');
  const found = failure?.finding.repro;
  if (found !== undefined) return { path: reproPath('last', out), repro: found };
  return code === ExitCode.asExpected || code === ExitCode.undecided ? { ...kept, neighboursHold: true } : kept;
}

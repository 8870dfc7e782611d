/** `orrery search --watch`: starts a search after each edit, in a process that stays warm, until Ctrl-C. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, resolve } from 'node:path';
import { seedFrom } from '../../harness/host/parse-values.ts';
import { nameOnCommandLine } from '../../harness/load/command-text.ts';
import { findKnownFile } from '../../harness/load/known-path.ts';
import { KNOWN_FILE } from '../../reports/model/warning-sections.ts';
import { ConfigError } from '../../sim/index.ts';
import { oneScenario } from '../args/one-scenario.ts';
import type { SearchArguments } from '../args/search-options.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { parseFileArgument } from '../load/load-scenario.ts';
import { SIGNALS } from '../search/coordinator/interruptible.ts';
import { SearchProcess } from '../search/watch/search-process.ts';
import { UsedFiles } from '../search/watch/used-files.ts';
import type { Call } from './registry.ts';

/** Returns the exit code of the last search, or 130 if one is interrupted. */
export async function watchSearch(args: SearchArguments, { argv, terminal }: Call): Promise<ExitCode> {
  rejectLongSearches(args);
  const began = Date.now();
  const seed = seedFrom(args.seed);
  const scenario = await fileArgumentOf(args.scenario);
  const folder = mkdtempSync(join(tmpdir(), 'orrery-watch-'));
  const usedFiles = join(folder, 'used');
  const file = resolve(parseFileArgument(scenario)?.path ?? scenario);
  const files = new UsedFiles(usedFiles, [file, resolve(findKnownFile(file) ?? join(dirname(file), KNOWN_FILE))]);
  const searches = new SearchProcess(argv, { scenario, seed, began, usedFiles }, terminal.err);
  const { promise: signalled, resolve: notify } = Promise.withResolvers<NodeJS.Signals>();
  for (const signal of SIGNALS) process.on(signal, notify);
  try {
    for (;;) {
      searches.search();
      const next = await Promise.race([signalled, files.changes()]);
      if (typeof next === 'string') return await searches.end(next);
      terminal.live?.('');
      terminal.err(`\nchanged ${next.map((path) => relative('.', path)).join(', ')}`);
      files.beginSearch();
    }
  } finally {
    for (const signal of SIGNALS) process.off(signal, notify);
    files.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

function rejectLongSearches({ fleet, resume, shard }: SearchArguments): void {
  const [name] = Object.entries({ fleet, resume, shard: shard !== '1/1' }).find(([, isGiven]) => isGiven) ?? [];
  if (name !== undefined)
    throw new Exit(
      ExitCode.usage,
      `--${name} cannot be combined with --watch, which starts again after each edit. Omit --watch`,
    );
}

/** Resolves a name to its file once, because the project's list of scenarios would not follow the edits. */
async function fileArgumentOf(word: string): Promise<string> {
  if (parseFileArgument(word) !== undefined) return word;
  const one = await oneScenario(word);
  if (one.given !== undefined) return nameOnCommandLine(one);
  throw new ConfigError('--watch', word, 'a scenario file or project scenario, not a bundled one');
}

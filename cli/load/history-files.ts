/** Finds the history files among the given files and folders. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigError } from '../../sim/base/errors.ts';

/** The extensions of history files in a folder. Each may be followed by `.gz`. */
const ENDINGS = ['.jsonl', '.ndjson', '.json', '.edn', '.log', '.txt'];
const HISTORY = new RegExp(`(?:${ENDINGS.join('|').replaceAll('.', String.raw`\.`)})(?:\\.gz)?$`);

/** A Jepsen run stores its history under each of these names, next to results, logs and per-key histories. */
const OF_A_RUN = ['history.edn', 'history.edn.gz', 'history.txt', 'history.txt.gz', 'jepsen.log'];
const BESIDE_IT = ['results.edn', 'jepsen.log', 'test.jepsen', 'test.fressian', 'history.txt', 'timeline.html'];

/**
 * Returns named files unchanged, and expands each folder recursively, sorted by name.
 * @throws ConfigError if a folder contains no history.
 */
export function historyFiles(paths: readonly string[]): string[] {
  return paths.flatMap((path) => {
    if (path === '-' || statSync(path, { throwIfNoEntry: false })?.isDirectory() !== true) return [path];
    const found = below(path);
    if (found.length === 0)
      throw new ConfigError('history', path, `a folder with files that end in ${ENDINGS.join(', ')}`);
    return found;
  });
}

function below(folder: string): string[] {
  const entries = readdirSync(folder, { withFileTypes: true }).filter(({ name }) => !name.startsWith('.'));
  entries.sort((a, b) => (a.name < b.name ? -1 : 1));
  const ofRun = OF_A_RUN.find((known) => entries.some((entry) => entry.isFile() && entry.name === known));
  const isRun = entries.some(({ name }) => name !== ofRun && BESIDE_IT.includes(name));
  if (ofRun !== undefined && isRun) return [join(folder, ofRun)];
  return entries.flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return below(path);
    return entry.isFile() && HISTORY.test(entry.name) ? [path] : [];
  });
}

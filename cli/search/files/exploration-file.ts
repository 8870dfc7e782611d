/** Saves an exploration, so that later searches can skip it until one of its inputs changes. */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { isUnchanged, type Input } from '../../../programs/setup/inputs.ts';
import type { Coverage } from '../../../sim/search/coverage/coverage.ts';
import { writeAtomically } from '../../../harness/host/files.ts';
import { engineDigest } from '../base/code-digest.ts';
import type { SearchPlan } from '../../../harness/search/search-plan.ts';
import type { Baseline } from '../base/search-task.ts';

export interface Exploration {
  /** The sequences that it has found, as the text of a sequence file. */
  readonly text: string;
  /** The routes and fields that it has observed. */
  readonly discovered?: Record<string, unknown> | undefined;
  /** The lines that it has printed. */
  readonly lines: readonly string[];
  readonly coverage: Pick<Coverage, 'sessions' | 'routeWarnings'>;
}

interface Saved extends Exploration {
  /** The files and folders that the run and its set-up have used, relative to the scenario. */
  readonly files: readonly string[];
  /** Covers those files and the settings. */
  readonly digest: string;
  /** The programs' own reads, including the folders that they listed and the files that they did not find. */
  readonly reads: readonly Input[];
}

/** `ownRoutes` are those of the user's sequence file, on which the advice depends. */
type Settings = Pick<SearchPlan, 'one' | 'params'> & { readonly ownRoutes: readonly string[] };

function digestOf({ one, params, ownRoutes }: Settings, files: readonly string[]): string {
  // Reads have absolute paths, so they say nothing about a copy of the project.
  const folder = resolve(dirname(one.file ?? ''));
  const settings = [folder, one.code, params, ownRoutes, engineDigest(), process.version];
  const hash = createHash('sha256').update(JSON.stringify(settings));
  for (const file of files) {
    const path = resolve(folder, file);
    const stats = statSync(path, { throwIfNoEntry: false });
    hash.update(`\n${file}\n`);
    if (stats?.isFile()) hash.update(readFileSync(path));
    if (stats?.isDirectory()) hash.update(readdirSync(path).sort().join('/'));
  }
  return hash.digest('hex');
}

export function saveExploration(
  path: string,
  settings: Settings,
  exploration: Exploration,
  { uses = {}, inputs = [] }: Baseline,
): void {
  const files = Object.keys(uses).sort();
  const saved: Saved = { ...exploration, files, digest: digestOf(settings, files), reads: inputs };
  writeAtomically(path, JSON.stringify(saved));
}

/** Returns undefined if there is none, or if its inputs may have changed. */
export function savedExploration(path: string, settings: Settings): Exploration | undefined {
  try {
    const saved = JSON.parse(readFileSync(path, 'utf8')) as Saved;
    // A run does not list the sources from which a Go program was built.
    if (saved.files.includes('Go') || saved.digest !== digestOf(settings, saved.files)) return undefined;
    // JSON has null in place of undefined.
    return saved.reads.every(([probe, file, result]) => isUnchanged([probe, file, result ?? undefined]))
      ? saved
      : undefined;
  } catch {
    return undefined;
  }
}

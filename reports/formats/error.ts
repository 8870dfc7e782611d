/** The documents of a command that has ended without a result. */
import type { BrokenEntry } from '../model/entry.ts';
import { runOutline } from '../model/run-outline.ts';
import { githubReport } from './github.ts';
import { JSON_SCHEMA_VERSION } from './json.ts';
import { junitReport } from './junit.ts';

export const ERROR_FORMATS: Readonly<Record<'json' | 'junit' | 'github', (entry: BrokenEntry) => string>> = {
  // A single line is also valid where a command prints JSON Lines.
  json: (entry) =>
    JSON.stringify({
      schemaVersion: JSON_SCHEMA_VERSION,
      kind: 'error',
      error: entry.error,
      report: runOutline(entry),
    }),
  junit: (entry) => junitReport([entry]),
  github: (entry) => githubReport([entry]),
};

/** Keeps each measurement in a file of its own, so that the benchmark can run in pieces. */
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Case } from './cases.ts';
import { measure, type Measurement, type Search } from './search.ts';

/** Identifies the case and the build. The names of a build's chunks contain hashes of their content. */
function digestOf({ folder }: Case, { build, findings, seed, most, profile }: Search): string {
  const chunks = readdirSync(join(build, 'dist/chunks')).filter((name) => name.endsWith('.js'));
  const hash = createHash('sha256').update(
    JSON.stringify([findings, seed, most, profile, process.version, chunks.sort()]),
  );
  const files = readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isFile() ? [entry.name] : []));
  const inputs = files.filter((name) => name !== 'faults.json').sort();
  for (const name of [...inputs, '../../scenario.ts']) hash.update(readFileSync(join(folder, name)));
  return hash.digest('hex').slice(0, 12);
}

export function measureOrReuse(bug: Case, search: Search, folder: string): Measurement {
  const file = join(folder, `${bug.name}-${search.version}-${digestOf(bug, search)}.json`);
  if (existsSync(file)) return JSON.parse(readFileSync(file, 'utf8')) as Measurement;
  const result = measure(bug, search);
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, `${JSON.stringify({ ...search, ...result })}\n`);
  return result;
}

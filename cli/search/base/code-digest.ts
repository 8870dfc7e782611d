/**
 * Digests of the code that determines a run. Code is never sent over the network, so shards and fleet members
 * compare digests to ensure identical runs.
 */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { installedVersion } from '../../host/installed-version.ts';
import { inPackage } from '../../../harness/host/package-paths.ts';
import type { LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import { changedUses } from '../../../harness/load/uses.ts';
import { pathFrom } from '../../../programs/os/base/host-paths.ts';
import type { Code } from '../../../harness/search/shard-record.ts';

const PARTS = {
  engine: 'build of orrery',
  packages: 'packages (package-lock.json)',
  v8: 'major version of V8 (node --version)',
} as const;

const MAX_NAMED = 10;

export const codeOf = ({ code = '', file = '', inputs = [] }: LoadedScenario): Code => ({
  scenario: code,
  engine: engineDigest(),
  packages: packagesDigest(),
  v8: process.versions.v8.replace(/\..*/, ''),
  sources: Object.fromEntries(
    inputs
      .filter((path) => existsSync(path))
      .map((path) => [pathFrom(dirname(file), path), digestOf([readFileSync(path, 'latin1')])]),
  ),
});

/** Names what differs in the user's code, and in the given parts of Orrery's. */
export function differences(
  one: Code,
  other: Code,
  parts: readonly (keyof typeof PARTS)[] = ['engine', 'packages', 'v8'],
): readonly string[] {
  const sources = changedUses(one.sources, other.sources).slice(0, MAX_NAMED).join(', ');
  return [
    ...(one.scenario === other.scenario ? [] : [`scenario file${sources && ` (${sources})`}`]),
    ...parts.filter((part) => one[part] !== other[part]).map((part) => PARTS[part]),
    ...(one.baseline && other.baseline ? changedUses(one.baseline, other.baseline) : []),
  ];
}

/** Returns `different a.js, different b.js`. */
export function differencesText(names: readonly string[]): string {
  const more = names.length > MAX_NAMED ? `, and ${names.length - MAX_NAMED} more` : '';
  return `different ${names.slice(0, MAX_NAMED).join(', different ')}${more}`;
}

const digestOf = (parts: readonly string[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16);

/** A worker's entry points. They import all other code from chunks, whose names have a hash of their content. */
const ENTRIES = ['sim/index', 'models/index', 'scenarios/index', 'programs/index', 'cli/search/worker/search-worker'];

/** Returns the digest of the build that is on disk now, which is what new threads load. */
export const engineDigest = (): string =>
  digestOf(ENTRIES.map((entry) => readFileSync(inPackage(`dist/${entry}.js`), 'utf8')));

interface Manifest {
  readonly dependencies?: Readonly<Record<string, string>>;
}

const manifestAt = (path: string): Manifest => JSON.parse(readFileSync(path, 'utf8')) as Manifest;

function packagesDigest(): string {
  const lock = inPackage('package-lock.json');
  // Digest the parsed JSON, because a checkout may have changed the line endings.
  if (existsSync(lock)) return digestOf([JSON.stringify(JSON.parse(readFileSync(lock, 'utf8')))]);
  const own = inPackage('package.json');
  const { dependencies = {} } = manifestAt(own);
  return digestOf(
    Object.keys(dependencies)
      .sort()
      .map((name) => `${name} ${installedVersion(name) ?? 'none'}`),
  );
}

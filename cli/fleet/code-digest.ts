/** Which code decides a run. Members of a fleet compare it, since none of it travels: equal code gives equal runs. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { inPackage } from '../host/package-paths.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';

export interface Code {
  /** The user's file with all that it imports; '' for a bundled scenario. */
  readonly scenario: string;
  readonly engine: string;
  /** The lock file, or the versions that are installed. */
  readonly packages: string;
  /** Major version: errors of the engine's language have other words in another one. */
  readonly v8: string;
}

const PARTS: Readonly<Record<keyof Code, string>> = {
  scenario: 'scenario file',
  engine: 'build of orrery',
  packages: 'packages (package-lock.json)',
  v8: 'major version of V8 (node --version)',
};

export const codeOf = ({ code = '' }: LoadedScenario): Code => ({
  scenario: code,
  engine: engineDigest(),
  packages: packagesDigest(),
  v8: process.versions.v8.replace(/\..*/, ''),
});

/** What differs, in words. */
export const differences = (one: Code, other: Code): readonly string[] =>
  (Object.keys(PARTS) as (keyof Code)[]).filter((part) => one[part] !== other[part]).map((part) => PARTS[part]);

const digestOf = (parts: readonly string[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16);

/** Rooms of the build that a worker's modules lie in. */
const ROOMS = ['sim', 'models', 'scenarios', 'cli', 'chunks'];

/** Of what lies on the disk now: threads begin with that. */
export function engineDigest(): string {
  return digestOf(
    ROOMS.flatMap((room) => {
      const folder = inPackage(join('dist', room));
      const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.js'));
      return files.sort().map((file) => readFileSync(join(folder, file), 'utf8'));
    }),
  );
}

interface Manifest {
  readonly version: string;
  readonly dependencies?: Readonly<Record<string, string>>;
}

const manifestAt = (path: string): Manifest => JSON.parse(readFileSync(path, 'utf8')) as Manifest;

function packagesDigest(): string {
  const lock = inPackage('package-lock.json');
  // As data: a checkout may have changed the ends of lines.
  if (existsSync(lock)) return digestOf([JSON.stringify(JSON.parse(readFileSync(lock, 'utf8')))]);
  const own = inPackage('package.json');
  const { dependencies = {} } = manifestAt(own);
  const places = createRequire(own);
  return digestOf(
    Object.keys(dependencies)
      .sort()
      .map((name) => `${name} ${versionOf(name, places.resolve.paths(name) ?? [])}`),
  );
}

function versionOf(name: string, folders: readonly string[]): string {
  const found = folders.map((folder) => join(folder, name, 'package.json')).find((path) => existsSync(path));
  return found === undefined ? 'none' : manifestAt(found).version;
}

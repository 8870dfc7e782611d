/**
 * Digests of the code that determines a run. Code is never sent over the network, so fleet members compare digests to
 * ensure identical runs.
 */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { inPackage } from '../host/package-paths.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { installedVersion } from './packages.ts';

export interface Code {
  /** The digest of the user's file and its imports, or '' for a bundled scenario. */
  readonly scenario: string;
  readonly engine: string;
  /** The digest of the lock file, or of the installed versions. */
  readonly packages: string;
  /** The major version of V8. The wording of JavaScript errors differs between major versions. */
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

/** Returns a description of each digest that differs. */
export const differences = (one: Code, other: Code): readonly string[] =>
  (Object.keys(PARTS) as (keyof Code)[]).filter((part) => one[part] !== other[part]).map((part) => PARTS[part]);

const digestOf = (parts: readonly string[]): string =>
  createHash('sha256').update(parts.join('\n')).digest('hex').slice(0, 16);

/** The build folders that contain a worker's modules. */
const BUILD_FOLDERS = ['sim', 'models', 'scenarios', 'cli', 'chunks'];

/** Returns the digest of the build that is on disk now, which is what new threads load. */
export function engineDigest(): string {
  return digestOf(
    BUILD_FOLDERS.flatMap((name) => {
      const folder = inPackage(join('dist', name));
      const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.js'));
      return files.sort().map((file) => readFileSync(join(folder, file), 'utf8'));
    }),
  );
}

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

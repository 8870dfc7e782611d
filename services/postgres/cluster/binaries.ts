/** Finds the programs of an installed PostgreSQL. */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';

export const OLDEST_VERSION = 14;

const versions = new Map<string, string | undefined>();

/** Returns the version of the server in a folder, such as `15.8`, or undefined if there is none. */
export function versionIn(folder: string): string | undefined {
  if (!versions.has(folder)) versions.set(folder, askVersion(folder));
  return versions.get(folder);
}

function askVersion(folder: string): string | undefined {
  if (!['postgres', 'initdb'].every((name) => existsSync(join(folder, name)))) return undefined;
  try {
    const output = execFileSync(join(folder, 'postgres'), ['--version'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    return /\) (\d[\w.]*)/.exec(output)?.[1];
  } catch {
    return undefined;
  }
}

export const isSupported = (folder: string): boolean => parseInt(versionIn(folder) ?? '0', 10) >= OLDEST_VERSION;

/** The parents of versioned installations, with the prefixes of their names. */
const INSTALLATIONS = [
  ['/usr/lib/postgresql', ''],
  ['/usr', 'pgsql-'],
  ['/opt/homebrew/opt', 'postgresql'],
  ['/usr/local/opt', 'postgresql'],
  ['/home/linuxbrew/.linuxbrew/opt', 'postgresql'],
  ['/Applications/Postgres.app/Contents/Versions', ''],
  ['/Library/PostgreSQL', ''],
] as const;

function candidates(): string[] {
  const { PATH = '', CONDA_PREFIX } = process.env;
  const onPath = PATH.split(delimiter)
    .map((folder) => join(folder, 'initdb'))
    .filter((file) => existsSync(file));
  const number = (name: string): number => Number(/\d+/.exec(name)?.[0] ?? 0);
  const versioned = INSTALLATIONS.flatMap(([parent, prefix]) =>
    (existsSync(parent) ? readdirSync(parent) : [])
      .filter((name) => name.startsWith(prefix))
      .sort((a, b) => number(b) - number(a))
      .map((name) => join(parent, name)),
  );
  const conda = ['miniconda3', 'miniforge3', 'anaconda3', 'micromamba'].map((name) => join(homedir(), name));
  const prefixes = [CONDA_PREFIX ?? [], versioned, '/usr', '/usr/local/pgsql', conda].flat();
  return [...onPath.map((file) => dirname(realpathSync(file))), ...prefixes.map((prefix) => join(prefix, 'bin'))];
}

let found: { readonly folder: string | undefined } | undefined;

/** Returns the first supported server on the PATH, or else the newest one in the usual places. */
export const findBinaries = (): string | undefined =>
  (found ??= { folder: process.platform === 'win32' ? undefined : candidates().find(isSupported) }).folder;

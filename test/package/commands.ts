/** Runs commands in a user's project. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

export function attempt(cwd: string, program: string, ...args: string[]): SpawnSyncReturns<string> {
  // The variables that npm and the test runner set must not leak into the test project.
  const env = Object.fromEntries(
    Object.entries(process.env).filter(
      ([name]) => !/^npm_(?!config_registry)|^NODE_OPTIONS$|^FORCE_COLOR$/i.test(name),
    ),
  );
  return spawnSync(program, args, { cwd, encoding: 'utf8', env: { ...env, NO_COLOR: '1' } });
}

/** Runs a command and returns its stdout. A failure fails the test. */
export function command(cwd: string, program: string, ...args: string[]): string {
  const { status, stdout, stderr } = attempt(cwd, program, ...args);
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${status}\n${stdout}\n${stderr}`);
  return stdout;
}

let packed;

/** Writes the tarball of this checkout into the folder, and returns its path. The suite packs only once. */
export function pack(folder: string): string {
  if (packed === undefined) {
    const [{ filename }] = JSON.parse(command('.', 'npm', 'pack', '--json', '--pack-destination', folder));
    packed = { filename, bytes: readFileSync(join(folder, filename)) };
  }
  const path = join(folder, packed.filename);
  writeFileSync(path, packed.bytes);
  return path;
}

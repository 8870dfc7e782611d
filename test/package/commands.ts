/** Runs commands in a user's project. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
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

/** Packs this checkout into the folder, and returns the tarball's path. */
export function pack(folder: string): string {
  const [{ filename }] = JSON.parse(command('.', 'npm', 'pack', '--json', '--pack-destination', folder));
  return join(folder, filename);
}

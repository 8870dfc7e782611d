import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';

/** Runs the built command line. */
export function orrery(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  const bin = resolve('dist/cli/orrery.js');
  return spawnSync(process.execPath, [bin, ...args], { encoding: 'utf8', env, maxBuffer: 2 ** 30 });
}

/** Runs all scenarios in the files in one process, and returns their digests by name. */
export function digestsIn(files: readonly string[]): Readonly<Record<string, string>> {
  const { runs } = JSON.parse(orrery('run', ...files, '--json').stdout) as {
    runs: readonly { result: { scenario: string; digest: string } }[];
  };
  return Object.fromEntries(runs.map(({ result }) => [result.scenario, result.digest]));
}

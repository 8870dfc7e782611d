import { runOrrery } from '../support/command.ts';

/** Runs the built command line. */
export function orrery(...args: readonly string[]): { status: number | null; stdout: string; stderr: string } {
  const { GITHUB_ACTIONS: _, ...env } = process.env;
  return runOrrery(args, { env, maxBuffer: 2 ** 30 });
}

/** Runs all scenarios in the files in one process, and returns their digests by name. */
export function digestsIn(files: readonly string[]): Readonly<Record<string, string>> {
  const { runs } = JSON.parse(orrery('run', ...files, '--json').stdout) as {
    runs: readonly { result: { scenario: string; digest: string } }[];
  };
  return Object.fromEntries(runs.map(({ result }) => [result.scenario, result.digest]));
}

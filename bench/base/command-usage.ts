/** Measures one command of a built Orrery, or a peer's script, as a whole process. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inPackage } from '../../harness/host/package-paths.ts';

export interface Usage {
  /** The elapsed time, and the CPU time of all threads, in seconds. */
  readonly wall: number;
  readonly cpu: number;
  /** The CPU time until the process has announced its first failure, if it has one. */
  readonly cpuToFailure?: number;
  /** The resident memory in MiB. */
  readonly peak: number;
}

/** Runs the command of the checkout `root`. */
export const usageOf = (words: readonly string[], root: string = inPackage('.')): Usage =>
  usageOfScript(join(root, 'dist/cli/orrery.js'), words);

/**
 * Runs a script in an empty folder.
 * @throws Error if it ends without a verdict.
 */
export function usageOfScript(script: string, words: readonly string[]): Usage {
  const cwd = mkdtempSync(join(tmpdir(), 'orrery-bench-'));
  const preload = ['--require', inPackage('dist/bench/workloads/report-usage.cjs')];
  const began = performance.now();
  const { status, output } = spawnSync(process.execPath, [...preload, script, ...words], {
    cwd,
    // Node would parse these certificates at every start, which takes longer than its own start.
    env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined, FORCE_COLOR: '0' },
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    encoding: 'utf8',
  });
  const wall = (performance.now() - began) / 1_000;
  rmSync(cwd, { recursive: true, force: true });
  if (status !== 0 && status !== 1)
    throw new Error(`${script} ${words.join(' ')} exited with ${status}:\n${output[1]}${output[2]}`);
  return { ...(JSON.parse(output[3] ?? '') as Omit<Usage, 'wall'>), wall };
}

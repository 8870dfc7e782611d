/**
 * Runs a scenario file from a test. Jest, Vitest and node:test lack the Node flags that programs need, so the run
 * happens in a worker thread that has them.
 *
 * ```ts
 * expect(await runFile('shop.scenario.ts', { seed: '1', faults })).toHold();
 * ```
 */
import { basename, dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { checkOptions, ConfigError, type OptionFields, type RunOptions, type RunResult } from '../sim/index.ts';
import { requireNode } from '../sim/base/runtime.ts';
import { ThreadPool } from '../harness/threads/thread-pool.ts';
import { LostWorker } from '../harness/threads/watchdog.ts';
import { THREAD_STACK } from '../harness/threads/stack-size.ts';
import { WatchedThread } from '../harness/threads/watched-thread.ts';
import { inBuild } from '../programs/os/base/in-build.ts';
import { NODE_FLAGS } from '../programs/node/realm/internals.ts';

export interface RunFileOptions extends Pick<RunOptions, 'params' | 'faults' | 'noise' | 'record'> {
  /**
   * The seed of the run.
   * @defaultValue The scenario's own seed.
   */
  readonly seed?: string;
  /**
   * The name of the scenario, if the file exports several.
   * @defaultValue The first one.
   */
  readonly scenario?: string;
}

const OPTIONS: OptionFields<RunFileOptions> = {
  seed: true,
  scenario: true,
  params: true,
  faults: true,
  noise: true,
  record: true,
};

/** The response of the worker thread (cli/run/file-worker.ts). */
export type FileAnswer = { readonly result: RunResult } | { readonly error: string };

/** Each file is loaded once, in its own thread. The threads end with the process. */
const pools = new Map<string, ThreadPool>();

/** As in a search, this is the time that a run may take for a twentieth of its duration. */
const TIMEOUT_MS = 60_000;

/**
 * Runs a scenario file or YAML design in a worker thread and returns its result. A relative path starts at the working
 * directory. The promise is rejected if the file cannot be loaded, the run aborts, or a program never yields.
 */
export async function runFile(file: string | URL, options: RunFileOptions = {}): Promise<RunResult> {
  checkOptions(options, OPTIONS, 'runFile');
  const path = file instanceof URL ? fileURLToPath(file) : resolve(file);
  const pool = pools.getOrInsertComputed(path, () => new ThreadPool(1, () => startThread(path)));
  const answer = await pool
    .use((thread) => thread.run<FileAnswer>(options, () => TIMEOUT_MS, dirname(path)))
    .catch((error: unknown) => {
      throw error instanceof LostWorker ? new Error(`${basename(path)}: the run ${error.message}`) : error;
    });
  // The message already names its source, as on the command line.
  if ('error' in answer) throw new Error(answer.error);
  return answer.result;
}

function startThread(path: string): WatchedThread {
  requireNode('programs');
  const code = inBuild('cli/run/file-worker.js');
  if (code === undefined) throw new ConfigError('orrery', undefined, 'a built package: npm run build');
  const options = { workerData: path, execArgv: [...NODE_FLAGS], resourceLimits: THREAD_STACK };
  return new WatchedThread(new Worker(code, options));
}

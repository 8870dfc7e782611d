/**
 * Runs a scenario file from a test. Jest, Vitest and node:test lack the Node flags that programs need, so the run
 * happens in a worker thread that has them.
 *
 * ```ts
 * expect(await runFile('shop.scenario.ts', { seed: '1', faults })).toHold();
 * ```
 */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { checkOptions, ConfigError, type OptionFields, type RunOptions, type RunResult } from '../sim/index.ts';
import { requireNode } from '../sim/base/runtime.ts';
import { inBuild } from './os/base/in-build.ts';
import { NODE_FLAGS } from './node/realm/internals.ts';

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
const threads = new Map<string, FileThread>();

/**
 * Runs a scenario file or YAML design in a worker thread and returns its result. A relative path starts at the working
 * directory. The promise is rejected if the file cannot be loaded or the run aborts.
 */
export async function runFile(file: string | URL, options: RunFileOptions = {}): Promise<RunResult> {
  checkOptions(options, OPTIONS, 'runFile');
  const path = file instanceof URL ? fileURLToPath(file) : resolve(file);
  let thread = threads.get(path);
  if (thread === undefined) threads.set(path, (thread = new FileThread(path, () => threads.delete(path))));
  const answer = await thread.run(options);
  // The message already names its source, as on the command line.
  if ('error' in answer) throw new Error(answer.error);
  return answer.result;
}

class FileThread {
  private readonly worker: Worker;
  private readonly waiting: ((answer: FileAnswer) => void)[] = [];

  constructor(path: string, ended: () => void) {
    requireNode('programs');
    const code = inBuild('cli/run/file-worker.js');
    if (code === undefined) throw new ConfigError('orrery', undefined, 'a built package: npm run build');
    // This is the stack of Node's main thread, as on the command line.
    const resourceLimits = { stackSizeMb: (984 + 192) / 1_024 };
    this.worker = new Worker(code, { workerData: path, execArgv: [...NODE_FLAGS], resourceLimits });
    this.worker.unref();
    this.worker.on('message', (answer: FileAnswer) => this.answered(answer));
    const fail = (why: string): void => {
      ended();
      while (this.waiting.length > 0) this.answered({ error: why });
    };
    this.worker.on('error', ({ message }: Error) => fail(message));
    this.worker.on('exit', (code_) => fail(`the worker thread exited with code ${code_}`));
  }

  /** Queues a run. Runs are executed in order. */
  run(options: RunFileOptions): Promise<FileAnswer> {
    return new Promise((tell) => {
      this.waiting.push(tell);
      this.worker.ref();
      this.worker.postMessage(options);
    });
  }

  private answered(answer: FileAnswer): void {
    this.waiting.shift()?.(answer);
    if (this.waiting.length === 0) this.worker.unref();
  }
}

/**
 * Runs of a scenario file from a test: Jest, Vitest and node:test run without the flags that programs need, so a thread that has them does it.
 *
 *     expect(await runFile('shop.scenario.ts', { seed: '1', faults })).toHold();
 */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';
import { checkOptions, ConfigError, type OptionFields, type RunOptions, type RunResult } from '../sim/index.ts';
import { inBuild } from './node/in-build.ts';
import { NODE_FLAGS } from './node/internals.ts';

export interface RunFileOptions extends Pick<RunOptions, 'params' | 'faults' | 'noise' | 'record'> {
  /** Default: the scenario's own. */
  readonly seed?: string;
  /** Name of the scenario, in a file that holds many. Default: the first. */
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

/** What the thread answers (cli/run/file-worker.ts). */
export type FileAnswer = { readonly result: RunResult } | { readonly error: string };

/** One for each file, which is loaded once. They end with the process. */
const threads = new Map<string, FileThread>();

/** A path is one from the working directory. Rejects when the file cannot be loaded or a run breaks off. */
export async function runFile(file: string | URL, options: RunFileOptions = {}): Promise<RunResult> {
  checkOptions(options, OPTIONS, 'runFile');
  const path = file instanceof URL ? fileURLToPath(file) : resolve(file);
  let thread = threads.get(path);
  if (thread === undefined) threads.set(path, (thread = new FileThread(path, () => threads.delete(path))));
  const answer = await thread.run(options);
  // It says what it is of, as on the command line.
  if ('error' in answer) throw new Error(answer.error);
  return answer.result;
}

class FileThread {
  private readonly worker: Worker;
  private readonly waiting: ((answer: FileAnswer) => void)[] = [];

  constructor(path: string, ended: () => void) {
    const code = inBuild('cli/run/file-worker.js');
    if (code === undefined) throw new ConfigError('orrery', undefined, 'a built package: npm run build');
    this.worker = new Worker(code, { workerData: path, execArgv: [...NODE_FLAGS] });
    this.worker.unref();
    this.worker.on('message', (answer: FileAnswer) => this.answered(answer));
    const fail = (why: string): void => {
      ended();
      while (this.waiting.length > 0) this.answered({ error: why });
    };
    this.worker.on('error', ({ message }: Error) => fail(message));
    this.worker.on('exit', (code_) => fail(`its thread ended with exit code ${code_}`));
  }

  /** One after the other. */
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

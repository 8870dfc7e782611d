/**
 * Creates the worker threads that execute runs. The first one can start before the command line is parsed, so that it
 * loads the simulator while the main thread does.
 */
import { pathToFileURL } from 'node:url';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { Worker, type WorkerOptions } from 'node:worker_threads';
import { runningLoader } from '../boot/running-loader.ts';
import { THREAD_STACK } from '../../harness/threads/stack-size.ts';
import { inPackage } from '../../harness/host/package-paths.ts';

/** The `workerData` of a thread that will run a YAML design. */
export const FOR_DESIGN = 'design';

/**
 * The young generation of a thread that runs a design, in MB. At high rates, the requests in flight outlive a smaller
 * one, and are copied twice and promoted. A larger one only takes more memory.
 */
const YOUNG_GENERATION = 48;

/** Whether the process has been started with the flags that programs need. */
export const hasNodeFlags = (): boolean => process.execArgv.includes('--expose-internals');

/** Starts a thread that loads its modules as this one does. */
export function startThread(entry: string, given: WorkerOptions = {}): Worker {
  const options = { resourceLimits: THREAD_STACK, ...given };
  const loader = runningLoader();
  if (loader === undefined) return new Worker(pathToFileURL(inPackage(`dist/cli/${entry}.js`)), options);
  const argv = [inPackage('dist'), loader.command, `cli/${entry}.js`];
  return new Worker(inPackage('dist/cli/boot/thread.cjs'), { ...options, argv });
}

/** Starts the thread for a YAML design. */
export const startDesignThread = (): Worker =>
  startThread('run/run-worker', {
    workerData: FOR_DESIGN,
    resourceLimits: { ...THREAD_STACK, maxYoungGenerationSizeMb: YOUNG_GENERATION },
  });

/**
 * Starts a thread that runs programs many times. A booted application lives for a whole run, so a small heap copies it
 * repeatedly. The heap stays as it is if the host or the user limits it to less than 2 GB.
 */
export function startProgramsThread(entry: string): Worker {
  if (getHeapStatistics().heap_size_limit < 2 ** 31) return startThread(entry);
  setFlagsFromString('--initial-old-space-size=256');
  return startThread(entry, { resourceLimits: { ...THREAD_STACK, maxYoungGenerationSizeMb: 192 } });
}

let early: Worker | undefined;

/** Keeps a thread for `runThread`. If it fails before it is used, `runThread` starts another. */
export function keepThread(thread: Worker): void {
  const discard = (): void => (early = undefined);
  early = thread.on('error', discard).on('exit', discard);
}

/** Returns the thread that was started early, or else a new one. */
export function runThread(): Worker {
  const worker = early ?? (hasNodeFlags() ? startProgramsThread : startThread)('run/run-worker');
  early = undefined;
  return worker;
}

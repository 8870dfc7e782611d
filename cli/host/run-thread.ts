/**
 * Creates the worker threads of `orrery run`. The first one can start before the command line is parsed, so that it
 * loads the simulator while the main thread does.
 */
import { pathToFileURL } from 'node:url';
import { Worker, type WorkerOptions } from 'node:worker_threads';
import { inPackage } from './package-paths.ts';
import { disableHelperThreads } from './worker-threads.ts';

/** The `workerData` of a thread that will run a YAML design. */
export const FOR_DESIGN = 'design';

/**
 * The young generation of a thread that runs a design, in MB. V8 would otherwise keep enlarging it during a long run,
 * which makes the run no faster, because nearly all its objects live for only one request.
 */
const YOUNG_GENERATION = 12;

const start = (entry: string, options: WorkerOptions = {}): Worker =>
  new Worker(pathToFileURL(inPackage(`dist/cli/${entry}.js`)), options);

/** Starts the thread for a YAML design. */
export const startDesignThread = (): Worker =>
  start('run/run-worker', { workerData: FOR_DESIGN, resourceLimits: { maxYoungGenerationSizeMb: YOUNG_GENERATION } });

let early: Worker | undefined;

/** Keeps a thread for `runThread`. If it fails before it is used, `runThread` starts another. */
export function keepThread(thread: Worker): void {
  const discard = (): void => (early = undefined);
  early = thread.on('error', discard).on('exit', discard);
}

/** Returns the thread that was started early, or else a new one. */
export function runThread(): Worker {
  // The early thread changes the flags itself. Changing them while it loads would invalidate its code caches.
  if (early === undefined) disableHelperThreads();
  const worker = early ?? start('run/run-worker');
  early = undefined;
  return worker;
}

/**
 * The worker thread of every command but `search`, which does one job at a time. It returns its files and output to the main
 * thread instead of writing them. That keeps them in scenario order, and an interrupt leaves no partial file.
 */
import { workerData } from 'node:worker_threads';
import { loadBundle, resolveScenarios } from '../load/load-scenario.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import type { Write } from './run-one.ts';
import { postNote, serve, watched } from '../host/run-activity.ts';
import { SimulationError, ConfigError } from '../../sim/index.ts';
import { disableDefaultHangGuard } from '../../sim/run/hangs/timeout.ts';
import { messageOf } from '../../harness/host/error-location.ts';
import { FOR_DESIGN } from '../host/run-thread.ts';
import { loadDesignBuilder } from '../load/design-bundle.ts';
import { describable, forgetRun, partialLines } from './partial-run.ts';
import { perform, type RunResponse, type RunTask, type RunNote } from './run-task.ts';
import type { JobContext } from '../host/job-context.ts';

let printed: [stream: 'stdout' | 'stderr', text: string][] = [];
for (const stream of ['stdout', 'stderr'] as const)
  process[stream].write = (chunk: string | Uint8Array) => {
    printed.push([stream, typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString()]);
    return true;
  };

/**
 * The loaded scenarios, by the bundle of a user's file (which may define several) or by the name of a bundled scenario.
 */
const loaded = new Map<string, Promise<readonly LoadedScenario[]>>();

async function load({ job, name, nth, bundle, given = '', pageScript }: RunTask): Promise<LoadedScenario> {
  const key = bundle === undefined ? name : given + bundle;
  const loading = loaded.get(key) ?? (bundle === undefined ? resolveScenarios([name]) : loadBundle(bundle, given));
  loaded.set(key, loading);
  const one = (await loading).filter(({ scenario }) => scenario.name === name)[nth];
  if (one === undefined) throw new Error(`${given} has no scenario ${name} when it is loaded again`);
  const scenario = watched(job === 'run' ? describable(one.scenario) : one.scenario);
  return { ...one, scenario, ...(pageScript !== undefined && { pageScript }) };
}

/** Returns the bytes in a separate buffer, which can be transferred. */
const bytesOf = (part: string | Uint8Array): Uint8Array =>
  typeof part === 'string' ? new TextEncoder().encode(part) : new Uint8Array(part);

const post: (note: RunNote) => void = postNote;

function postPartialRun(): void {
  try {
    post({ partial: partialLines() });
  } catch {
    // A run can be halted while its world is half built, and the error must not reach its code.
  }
}

// If this fails, the first task loads the builder again and reports the error.
if (workerData === FOR_DESIGN) loadDesignBuilder().catch(() => undefined);

disableDefaultHangGuard();
serve<RunTask>(async (task, pulse, transfer): Promise<RunResponse> => {
  const subject = task.design ?? (await load(task));
  // The main thread has already printed the file's load-time output.
  printed = [];
  const files: [path: string, parts: Uint8Array[]][] = [];
  const write: Write = (path, text) => {
    const parts = (typeof text === 'string' ? [text] : [...text]).map(bytesOf);
    files.push([path, parts]);
    for (const { buffer } of parts) transfer.push(buffer as ArrayBuffer);
  };
  const context: JobContext = {
    write,
    watch: watched,
    progress: (progress) => post({ progress }),
    onRecording: () => post({ isRecording: true }),
  };
  forgetRun();
  pulse.onHalt = task.job === 'run' ? postPartialRun : undefined;
  pulse.beat();
  try {
    return { result: await perform(task.job, subject, task.plan, context), files, printed };
  } catch (error) {
    if (!(error instanceof SimulationError || error instanceof ConfigError)) throw error;
    // Repeating the run on the main thread only to report this error could take as long again.
    const fields =
      error instanceof ConfigError
        ? { field: error.field, value: error.value, expected: error.expected }
        : { rule: error.rule };
    return { error: { ...fields, message: messageOf(error) }, files, printed };
  }
});

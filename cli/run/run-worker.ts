/**
 * A thread of `orrery run`: runs one scenario after the other. It writes and prints nothing itself but hands over what there is to write and
 * to print, so that files and lines come in the order of the list, and none is half written when the command is interrupted.
 */
import { parentPort, workerData } from 'node:worker_threads';
import { loadBundle, resolveScenarios, type LoadedScenario } from '../load/load-scenario.ts';
import { runForEntry, type RunPlan, type Write } from './run-one.ts';
import { SimulationError } from '../../sim/index.ts';
import { messageOf } from '../host/error-location.ts';
import { READY, type RunAnswer, type RunBroken, type RunTask } from './run-task.ts';

const plan = workerData as RunPlan;
let printed: [stream: 'stdout' | 'stderr', text: string][] = [];
for (const stream of ['stdout', 'stderr'] as const)
  process[stream].write = (chunk: string | Uint8Array) => {
    printed.push([stream, typeof chunk === 'string' ? chunk : Buffer.from(chunk).toString()]);
    return true;
  };

/** By the code of the user's file, which may hold many; by name for those that come with orrery. */
const loaded = new Map<string, Promise<readonly LoadedScenario[]>>();

async function load({ name, nth, source, pageScript }: RunTask): Promise<LoadedScenario | undefined> {
  const key = source?.bundle ?? name;
  const loading =
    loaded.get(key) ?? (source === undefined ? resolveScenarios([name]) : loadBundle(source.bundle, source.given));
  loaded.set(key, loading);
  const one = (await loading).filter(({ scenario }) => scenario.name === name)[nth];
  return one === undefined || pageScript === undefined ? one : { ...one, pageScript };
}

/** In memory of their own. */
const bytesOf = (part: string | Uint8Array): Uint8Array =>
  typeof part === 'string' ? new TextEncoder().encode(part) : new Uint8Array(part);

/** Sends the answer; or nothing, when there is none that can cross threads: then the main thread finds out by itself. */
async function answer(task: RunTask): Promise<void> {
  try {
    const one = await load(task);
    // What a file prints on loading has been printed by the main thread.
    printed = [];
    const files: [path: string, parts: Uint8Array[]][] = [];
    const write: Write = (path, text) => void files.push([path, [text].flat().map(bytesOf)]);
    const entry = one && (await runForEntry(one, plan, write));
    const handedOver = files.flatMap(([, parts]) => parts.map(({ buffer }) => buffer as ArrayBuffer));
    parentPort?.postMessage(entry && ({ entry, files, printed } satisfies RunAnswer), handedOver);
  } catch (error) {
    // Run again only to be told, it might take as long again.
    const isBroken = error instanceof SimulationError;
    parentPort?.postMessage(
      isBroken ? ({ rule: error.rule, message: messageOf(error) } satisfies RunBroken) : undefined,
    );
  }
}

parentPort?.on('message', (task: RunTask) => void answer(task));
parentPort?.postMessage(READY);

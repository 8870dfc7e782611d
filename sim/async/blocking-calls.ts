/** Calls asynchronous code on a host thread and blocks until it responds, so that the call takes no virtual time. */
import type { MessagePort, Worker } from 'node:worker_threads';
import { threadEntry } from '../world/host/thread-entry.ts';
import { builtIn, realProcess } from './host-process.ts';

export type BlockingResponse = { readonly result: unknown } | { readonly error: string };

export interface BlockingChannel {
  readonly port: MessagePort;
  /** The thread sets its only element to 1 after it has posted a response. */
  readonly flag: Int32Array;
}

type Started = BlockingChannel & { readonly worker: Worker };

const MAX_CALL_MINUTES = 10;

/** It also responds if the thread's code cannot be loaded. */
const BOOTSTRAP = `
const { port, flag, entry, hooks } = require('node:worker_threads').workerData;
Promise.resolve(hooks && import(hooks)).then(() => import(entry)).catch((error) => port.on('message', () => {
  port.postMessage({ error: String(error.stack) });
  Atomics.store(flag, 0, 1);
  Atomics.notify(flag, 0);
}));`;

function codeOf(path: string): { readonly entry: string; readonly hooks?: string } {
  const entry = threadEntry(path).href;
  return entry.endsWith('.ts') ? { entry, hooks: entry.replace(`${path}.ts`, 'test/runner/register.mjs') } : { entry };
}

function start(entry: string, execArgv: readonly string[]): Started {
  const { MessageChannel, Worker } = builtIn('node:worker_threads');
  const { port1, port2 } = new MessageChannel();
  const flag = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { port: port2, flag, ...codeOf(entry) };
  const process = realProcess();
  const { nextTick } = process;
  // The constructor's ticks would run in the turn of the calling program, whose async hooks would see them in one run.
  process.nextTick = builtIn('node:timers').setImmediate as typeof nextTick;
  try {
    const worker = new Worker(BOOTSTRAP, { eval: true, workerData, transferList: [port2], execArgv: [...execArgv] });
    worker.unref();
    return { port: port1, flag, worker };
  } finally {
    process.nextTick = nextTick;
  }
}

interface ThreadOptions {
  readonly nodeFlags?: readonly string[];
  /** The time after which a call fails, in minutes. */
  readonly maxMinutes?: number;
  /** Whether all copies of this module use one thread. Jest loads a copy for each test file. */
  readonly isShared?: boolean;
}

/**
 * Returns a function that calls a thread, which starts on first use. `entry` is an entry point of the build that calls
 * `serveCalls`. The caller must have the host's own globals.
 */
export function blockingCalls<Request>(
  entry: string,
  title: string,
  Failure: new (message: string) => Error,
  { nodeFlags = [], maxMinutes = MAX_CALL_MINUTES, isShared = false }: ThreadOptions = {},
): (request: Request) => unknown {
  const own = {};
  return (request) => {
    const threads = (isShared ? realProcess() : own) as Record<symbol, Started | undefined>;
    const key = Symbol.for(`${entry} of ${import.meta.url}`);
    const { port, flag, worker } = (threads[key] ??= start(entry, nodeFlags));
    Atomics.store(flag, 0, 0);
    port.postMessage(request);
    // The notification of the previous response can arrive late, so one wake-up proves nothing.
    while (Atomics.load(flag, 0) === 0) {
      if (Atomics.wait(flag, 0, 0, maxMinutes * 60_000) !== 'timed-out') continue;
      void worker.terminate();
      threads[key] = undefined;
      throw new Failure(`${title} has not responded for ${maxMinutes} minutes of real time`);
    }
    const response = builtIn('node:worker_threads').receiveMessageOnPort(port)?.message as BlockingResponse;
    if ('error' in response) throw new Failure(response.error);
    return response.result;
  };
}

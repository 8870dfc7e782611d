/** Calls the engines synchronously, so that SQL takes no virtual time. */
import { pathToFileURL } from 'node:url';
import { MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import { inBuild } from '../../../programs/os/base/in-build.ts';
import type { EngineRequest, EngineResponse, ThreadData } from './protocol.ts';
import { asHost } from '../../../programs/os/base/as-host.ts';

/** The engine has failed, or cannot do what was requested. */
export class EngineFailure extends Error {}

const MAX_CALL_MINUTES = 10;

/** It also responds if the thread's code cannot be loaded. */
const BOOTSTRAP = `
const { port, flag, entry, hooks } = require('node:worker_threads').workerData;
Promise.resolve(hooks && import(hooks)).then(() => import(entry)).catch((error) => port.on('message', () => {
  port.postMessage({ error: String(error.stack) });
  Atomics.store(flag, 0, 1);
  Atomics.notify(flag, 0);
}));`;

function codeOfThread(): { readonly entry: string; readonly hooks?: string } {
  const here = import.meta.url;
  if (here.endsWith('.ts'))
    return { entry: new URL('thread.ts', here).href, hooks: new URL('../../../test/runner/register.mjs', here).href };
  return { entry: pathToFileURL(inBuild('services/postgres/bridge/thread.js') ?? '').href };
}

let thread: (ThreadData & { readonly worker: Worker }) | undefined;

function startThread(): NonNullable<typeof thread> {
  const { port1, port2 } = new MessageChannel();
  const flag = new Int32Array(new SharedArrayBuffer(4));
  const workerData = { port: port2, flag, ...codeOfThread() };
  const worker = new Worker(BOOTSTRAP, { eval: true, workerData, transferList: [port2], execArgv: [] });
  worker.unref();
  return { port: port1, flag, worker };
}

/** @throws EngineFailure */
export const callEngine = (request: EngineRequest): unknown =>
  asHost(() => {
    const { port, flag, worker } = (thread ??= startThread());
    Atomics.store(flag, 0, 0);
    port.postMessage(request);
    // The notification of the previous response can arrive late, so one wake-up proves nothing.
    while (Atomics.load(flag, 0) === 0) {
      if (Atomics.wait(flag, 0, 0, MAX_CALL_MINUTES * 60_000) !== 'timed-out') continue;
      void worker.terminate();
      thread = undefined;
      throw new EngineFailure(`PostgreSQL has not responded for ${MAX_CALL_MINUTES} minutes of real time`);
    }
    const response = receiveMessageOnPort(port)?.message as EngineResponse;
    if ('error' in response) throw new EngineFailure(response.error);
    return response.result;
  });

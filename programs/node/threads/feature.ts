/** Node's `worker_threads`, the globals for messages, and waiting with `Atomics`. */
import { sharedModule, viewOf } from '../realm/turn.ts';
import { lazyGlobal, type Exports, type Feature, type Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { atomicsOf } from './atomics.ts';
import { joinFamily } from './family.ts';
import { messagingBinding } from './messaging-binding.ts';
import { isTransferredByNode, pack, portOf, unpack } from './port.ts';
import { SHARE_ENV } from './worker-program.ts';
import { identityOf, workerClassOf } from './worker.ts';

const IO = 'internal/worker/io';
const nativeClone = structuredClone as (...args: unknown[]) => unknown;

function workerThreads(thread: Thread): Exports {
  const { environmentData, ...identity } = identityOf(thread);
  const refuse = (name: string, instead: string) => (): never => {
    throw refusal(`worker_threads.${name}`, instead);
  };
  const ofTheHost = sharedModule('node:worker_threads') as Exports;
  const own: Exports = {
    ...thread.library(IO),
    ...identity,
    isMainThread: thread.isMain,
    isInternalThread: false,
    SHARE_ENV,
    Worker: workerClassOf(thread),
    markAsUntransferable: ofTheHost['markAsUntransferable'],
    isMarkedAsUntransferable: ofTheHost['isMarkedAsUntransferable'],
    getEnvironmentData: (key: unknown) => environmentData.get(key),
    setEnvironmentData: (key: unknown, value: unknown) =>
      void (value === undefined ? environmentData.delete(key) : environmentData.set(key, value)),
    postMessageToThread: refuse('postMessageToThread', 'use a MessageChannel or a BroadcastChannel'),
    locks: Object.fromEntries(['request', 'query'].map((name) => [name, refuse('locks', 'use Atomics.waitAsync')])),
  };
  // The exports depend on the version of Node.
  return Object.fromEntries(Object.keys(ofTheHost).map((name) => [name, own[name]]));
}

/** Node's own function cannot transfer simulated ports, and would transfer a stream through the host's. */
const structuredCloneOf = (thread: Thread): unknown =>
  function structuredClone(...args: unknown[]): unknown {
    const { transfer } = Object(args[1]) as { readonly transfer?: unknown };
    const isSpecial = (item: unknown): boolean => portOf(item) !== undefined || isTransferredByNode(item);
    if (!Array.isArray(transfer) || !transfer.some(isSpecial)) return nativeClone(...args);
    return unpack(thread, pack(args[0], transfer)).value;
  };

export const threadsFeature = (thread: Thread): Feature => ({
  bindings: { messaging: () => messagingBinding(thread) },
  modules: { worker_threads: () => workerThreads(thread) },
  install() {
    if (thread.isMain) joinFamily(thread);
    viewOf(thread).atomics = atomicsOf(thread);
    for (const name of ['MessageChannel', 'MessagePort', 'BroadcastChannel'])
      lazyGlobal(thread, name, () => thread.library(IO)[name]);
    lazyGlobal(thread, 'MessageEvent', () => thread.library('internal/deps/undici/undici')['MessageEvent']);
    thread.globals['structuredClone'] = structuredCloneOf(thread);
  },
});

/**
 * The parts of Node that async nodes use beyond its public API: its queues of ticks and promise jobs, its reports of uncaught
 * errors, and its bindings. Node's own queues give Node's own order of callbacks.
 */
import type { AsyncResource } from 'node:async_hooks';
import { ConfigError } from '../base/errors.ts';
import { requireNode } from '../base/runtime.ts';
import { realProcess as mainProcess, type Process as MainProcess } from '../run/hangs/interrupt.ts';
import { override } from './overlay.ts';

interface Process extends MainProcess {
  /** Set by `process.exit`, after which Node runs no tick. */
  _exiting: boolean;
  binding(name: string): Readonly<Record<string, unknown>>;
}

let found: Process | undefined;

/**
 * Jest gives a test a copy of `process`, on which Node emits nothing.
 * @throws ConfigError in another runtime than Node.
 */
export function realProcess(): Process {
  if (found !== undefined) return found;
  requireNode('async nodes');
  if (globalThis.process?.getBuiltinModule === undefined)
    throw new ConfigError('asyncNodes', 'another runtime', 'Node, which can run promise jobs on demand');
  return (found = mainProcess() as Process);
}

/** Returns one of Node's modules. It is not the copy that a test runner may have made. */
export const builtIn: typeof process.getBuiltinModule = (id: string) => realProcess().getBuiltinModule(id) as never;

/** Runs ticks and promise jobs until none is left. An exception of one of them is reported as uncaught. */
export function drain(): void {
  const real = found as Process;
  for (;;) {
    try {
      return real._tickCallback();
    } catch (error) {
      real._fatalException(error);
    }
  }
}

/** Returns false inside a promise job, where V8 cannot run another. */
export function isInOwnTurn(): boolean {
  let isDrained = false;
  void Promise.resolve().then(() => (isDrained = true));
  realProcess()._tickCallback();
  return isDrained;
}

/** Undoes the first step of the real `process.exit`. */
export const cancelExit = (): void => void (realProcess()._exiting = false);

/** Returns the native functions behind one of Node's modules. It is empty if Node denies the access. */
export function nativeFunctions(name: string): Readonly<Record<string, unknown>> {
  const real = realProcess();
  const restore = override(real, { noDeprecation: { value: true } });
  try {
    return real.binding(name);
  } catch {
    return {};
  } finally {
    restore();
  }
}

/** Only Node's own `fetch` loads its HTTP client. */
export const isNodeFetch = (fetch: unknown): boolean => String(fetch).includes('internal/deps/undici');

/** Runs `load` with another cache of CommonJS modules. A native addon cannot be loaded twice, so it stays in Node's. */
export function withModuleCache<T>(cache: NodeJS.Dict<NodeJS.Module>, load: () => T): T {
  const loader = builtIn('node:module') as unknown as { _cache: typeof cache };
  const outer = loader._cache;
  const copyAddons = (from: typeof cache, to: typeof cache): void => {
    for (const path in from) if (path.endsWith('.node')) to[path] = from[path];
  };
  copyAddons(outer, cache);
  loader._cache = cache;
  try {
    return load();
  } finally {
    loader._cache = outer;
    copyAddons(cache, outer);
  }
}

/** Removes the store of every `AsyncLocalStorage` from a scope. Node keeps the stores in one of these two kinds of field. */
export function removeStores(resource: AsyncResource): AsyncResource {
  for (const key of Object.getOwnPropertySymbols(resource))
    if (key.description === 'kResourceStore' || key.description === 'context_frame')
      Reflect.set(resource, key, undefined);
  return resource;
}

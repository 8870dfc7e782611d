/** A thread's `async_hooks`, `domain` and promise hooks. They share a private copy of `internal/async_hooks`. */
import { evaluateModule } from '../library/library.ts';
import { asyncInternals, type HookEmitters } from '../realm/async-state.ts';
import { currentMachine, viewOf } from '../realm/turn.ts';
import type { Exports, Feature, Library, Thread } from '../runtime/thread.ts';

const PUBLIC = ['async_hooks', 'domain', 'internal/promise_hooks', 'internal/async_local_storage/async_hooks'];
const INTERNAL = 'internal/async_hooks';

interface InternalHooks {
  readonly nativeHooks: HookEmitters & { readonly destroy: (id: number) => void };
  getHookArrays: () => unknown;
}

function asyncWrapBinding(thread: Thread): object {
  const { wrap } = asyncInternals();
  const replaced = {
    // Garbage collection is not deterministic, so it destroys nothing.
    registerDestroyHook() {},
    setCallbackTrampoline() {},
    setPromiseHooks(...hooks: unknown[]) {
      if (currentMachine() !== thread) return;
      viewOf(thread).async.useHooks();
      viewOf(thread).async.setPromiseHooks(hooks);
    },
  };
  return Object.create(wrap, Object.getOwnPropertyDescriptors(replaced)) as object;
}

/** Makes the host's machinery report to the thread's hooks. */
function connect(thread: Thread, hooks: InternalHooks): void {
  const { async } = viewOf(thread);
  const { getHookArrays, nativeHooks } = hooks;
  hooks.getHookArrays = () => {
    async.useHooks();
    return getHookArrays();
  };
  async.emitters = nativeHooks;
  const destroyed: number[] = [];
  const report = (): void => {
    for (const id of destroyed.splice(0)) nativeHooks.destroy(id);
  };
  async.destroyed = (id) => void (destroyed.push(id) === 1 && thread.loop.after(0, report));
  thread.onEnd(() => (async.emitters = undefined));
}

export function asyncHooksFeature(thread: Thread): Feature {
  const copies = new Map<string, Exports>();
  const binding = (name: string): object => (name === 'async_wrap' ? asyncWrapBinding(thread) : thread.binding(name));
  const require: Library = (id) => (id === INTERNAL || PUBLIC.includes(id) ? copyOf(id) : thread.library(id));
  const copyOf = (id: string): Exports => {
    let exports = copies.get(id);
    if (exports !== undefined) return exports;
    copies.set(id, (exports = evaluateModule(id, require, thread.process, binding)));
    if (id === INTERNAL) connect(thread, exports as unknown as InternalHooks);
    // This module changes `EventEmitter`.
    if (id === 'domain') thread.hasLoaded = true;
    return exports;
  };
  return { modules: Object.fromEntries(PUBLIC.map((id) => [id, () => copyOf(id)])) };
}

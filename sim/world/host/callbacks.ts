/** Reports the promises and the other asynchronous resources of Node to the run that is on the stack. */
import type { DroppedCallbacks } from '../guards/dropped-callbacks.ts';

export interface PromiseHooks {
  createHook(hooks: object): () => void;
}

export interface AsyncHooks {
  createHook(hooks: object): { enable(): void; disable(): void };
}

/**
 * Node gives every promise an async context while any async hook is enabled, which slows each `await`. Only recent versions have
 * an option against that, so Node gets no promise hook for the length of this call. If the process tracks promises already, as for
 * an `AsyncLocalStorage`, that continues, and a later one turns it on.
 */
function enableWithoutPromises(hook: { enable(): void }, promiseHooks: PromiseHooks): void {
  // oxlint-disable-next-line no-restricted-globals -- Nothing waits for it. A tracked promise has its context in symbols.
  if (Object.getOwnPropertySymbols(Promise.resolve()).length > 0) return hook.enable();
  const { createHook } = promiseHooks;
  promiseHooks.createHook = () => () => {};
  try {
    hook.enable();
  } finally {
    promiseHooks.createHook = createHook;
  }
}

/** Returns the function that stops it. */
export function watchCallbacks(
  promiseHooks: PromiseHooks,
  asyncHooks: AsyncHooks,
  observer: () => DroppedCallbacks | undefined,
): () => void {
  const hook = asyncHooks.createHook({
    init: (_id: number, type: string, _trigger: number, resource: object) =>
      observer()?.resourceCreated(type, resource),
  });
  enableWithoutPromises(hook, promiseHooks);
  const stop = promiseHooks.createHook({
    init: (promise: object, parent: object | undefined) => observer()?.promiseCreated(promise, parent),
    settled: (promise: object) => observer()?.promiseSettled(promise),
  });
  return () => {
    hook.disable();
    stop();
  };
}

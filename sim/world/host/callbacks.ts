/** Reports the promises and the other asynchronous resources of Node to the run that is on the stack. */
import type { DroppedCallbacks } from '../guards/dropped-callbacks.ts';

export interface PromiseHooks {
  createHook(hooks: object): () => void;
}

export interface AsyncHooks {
  createHook(hooks: object): { enable(): void; disable(): void };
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
    // An async context for every promise would slow each `await`.
    trackPromises: false,
  });
  hook.enable();
  const stop = promiseHooks.createHook({
    init: (promise: object, parent: object | undefined) => observer()?.promiseCreated(promise, parent),
    settled: (promise: object) => observer()?.promiseSettled(promise),
  });
  return () => {
    hook.disable();
    stop();
  };
}

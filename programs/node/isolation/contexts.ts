/** Node's `vm`. A new context has its own built-ins, which would use the host's clock and random numbers. */
import { runInContext } from 'node:vm';
import { adaptBuiltIns, KeptRef, SilentRegistry, type BuiltIns } from '../realm/deterministic-builtins.ts';
import { bindingOf } from '../realm/internals.ts';
import { virtualDateOf } from '../realm/virtual-date.ts';
import type { Feature, Thread } from '../runtime/thread.ts';

interface Contextify {
  readonly ContextifyScript: new (...args: unknown[]) => { runInContext(...args: unknown[]): unknown };
  makeContext(sandbox: unknown, ...options: unknown[]): object | undefined;
}

/**
 * A script takes no virtual time, but its `timeout` counts real time. A short one would depend on the host's load, so it
 * is extended and only ends a runaway script.
 */
const MIN_TIMEOUT_MS = 5_000;

const NAMES = ['Date', 'Math', 'Intl', 'Number', 'BigInt', 'String', 'Atomics', 'WeakRef', 'FinalizationRegistry'];

/** The properties of the sandbox hide the context's own globals, so they are removed meanwhile. */
function adapt(context: object, isSandbox: boolean): void {
  const hiding = isSandbox ? NAMES.map((name) => Reflect.getOwnPropertyDescriptor(context, name)) : [];
  if (isSandbox) for (const name of NAMES) Reflect.deleteProperty(context, name);
  const global = runInContext('this', context) as BuiltIns;
  // A sandbox can also inherit the built-ins of the main context, which are adapted already.
  if (global.Math !== Math && global.Date !== Date) {
    const date = virtualDateOf(global.Date);
    adaptBuiltIns(global, date);
    for (const [name, value] of Object.entries({
      Date: date,
      WeakRef: KeptRef,
      FinalizationRegistry: SilentRegistry,
    })) {
      Reflect.defineProperty(global, name, { value, writable: true, configurable: true });
      // In newer releases a definition changes only the sandbox.
      Reflect.set(global, name, value);
    }
  }
  for (const [i, descriptor] of hiding.entries()) {
    if (descriptor === undefined) Reflect.deleteProperty(context, NAMES[i] as string);
    else Reflect.defineProperty(context, NAMES[i] as string, descriptor);
  }
}

function contextifyBinding(thread: Thread): object {
  const real = bindingOf<Contextify>('contextify');
  return {
    ...real,
    ContextifyScript: class ContextifyScript extends real.ContextifyScript {
      /** A script of the main context can declare globals. */
      override runInContext(context: unknown, timeout: number, ...options: unknown[]): unknown {
        if (context === null) thread.hasLoaded = true;
        return super.runInContext(context, timeout > 0 ? Math.max(timeout, MIN_TIMEOUT_MS) : timeout, ...options);
      }
    },
    makeContext(sandbox: unknown, ...options: unknown[]): object | undefined {
      const context = real.makeContext(sandbox, ...options);
      adapt(context ?? (sandbox as object), typeof sandbox === 'object');
      return context;
    },
  };
}

export const contextsFeature = (thread: Thread): Feature => ({
  bindings: { contextify: () => contextifyBinding(thread) },
});

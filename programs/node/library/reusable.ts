/**
 * Passes the copies of a stateless module of Node from run to run, because V8 optimises for classes that stay the same.
 * Within a run, each thread still has its own copy. A copy that a program has changed in any way is not used again.
 */
import { currentMachine, sharedModule } from '../realm/turn.ts';
import type { Exports, Thread } from '../runtime/thread.ts';
import { evaluateModule } from './library.ts';
import { asHost } from '../../os/base/as-host.ts';

interface Copy {
  readonly exports: Exports;
  readonly fingerprint: readonly unknown[];
}

const MAX_IDLE = 32;

const currentThread = (): Thread => currentMachine() as Thread;

/** The `process` of whichever thread is running. */
const anyProcess: object = new Proxy({}, { get: (_, name) => Reflect.get(currentThread().process, name) as unknown });

function AbortController(): object {
  const { AbortController: Own } = currentThread().library('internal/abort_controller');
  return new (Own as new () => object)();
}

/** The dependencies that tie a copy to no thread. */
const DEPENDENCIES: Readonly<Record<string, () => unknown>> = {
  stream: () => sharedModule('node:stream'),
  'internal/abort_controller': () => ({ AbortController }),
};

/** Lists everything that is reachable through properties. No getter is called. It stops soon after `limit` entries. */
function fingerprintOf(exports: object, limit = Infinity): readonly unknown[] {
  const parts: unknown[] = [];
  const objects = new Set<object>([exports]);
  for (const one of objects) {
    if (parts.length > limit) break;
    parts.push(Reflect.getPrototypeOf(one), Reflect.isExtensible(one));
    for (const key of Reflect.ownKeys(one)) {
      const attributes: unknown[] = Object.values(Reflect.getOwnPropertyDescriptor(one, key) as object);
      parts.push(key, ...attributes);
      for (const value of attributes) if (Object(value) === value) objects.add(value as object);
    }
  }
  return parts;
}

function isIntact({ exports, fingerprint }: Copy): boolean {
  const now = fingerprintOf(exports, fingerprint.length);
  return now.length === fingerprint.length && now.every((part, i) => Object.is(part, fingerprint[i]));
}

/** Returns undefined if this version of Node gives the module a dependency that may belong to a thread. */
function evaluateCopy(id: string): Copy | undefined {
  const unknown = (): never => {
    throw new Error(`${id} cannot be reused`);
  };
  try {
    const exports = evaluateModule(id, (name) => (DEPENDENCIES[name] ?? unknown)() as Exports, anyProcess, unknown);
    return { exports, fingerprint: fingerprintOf(exports) };
  } catch {
    return undefined;
  }
}

/** Returns a function that gives a thread its copy of the module, which must have no private state. */
export function reusableModule(id: string): (thread: Thread) => Exports {
  const idle: Copy[] = [];
  const keepAfterRun = (copy: Copy) => (): void => {
    if (idle.length < MAX_IDLE && isIntact(copy)) idle.push(copy);
  };
  return (thread) => {
    const copy = idle.shift() ?? asHost(() => evaluateCopy(id));
    if (copy === undefined) return evaluateModule(id, thread.library, thread.process, thread.binding);
    thread.machine.onRunEnd(keepAfterRun(copy));
    return copy.exports;
  };
}

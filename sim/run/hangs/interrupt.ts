/**
 * Interrupts code on its own thread, with the timeout of `node:vm`. V8 then unwinds the stack without running `catch` or `finally`
 * blocks, including Node's own, so the state that those would have reset needs a repair (repair.ts).
 */
import { otherRuntime } from '../../base/runtime.ts';
import { nodeModule, originalOf } from '../../world/host/calls.ts';

export interface Process extends NodeJS.Process {
  /** Runs ticks and promise jobs until none is left. */
  _tickCallback(): void;
  /** Reports an uncaught exception, and closes the async contexts that it has left open. */
  _fatalException(error: unknown): boolean;
}

/** Returns one of Node's modules. */
export const builtIn = nodeModule as NodeJS.Process['getBuiltinModule'];

let found: Process | undefined;

/** Jest gives a test a copy of `process`. */
export const realProcess = (): Process => (found ??= builtIn('node:vm').runInThisContext('process') as Process);

/** Node can be built without its inspector. */
export const hasInspector = (): boolean => realProcess().features.inspector;

/** Whether a debugger can attach to this process. */
export const isDebugged = (): boolean => hasInspector() && builtIn('node:inspector').url() !== undefined;

/** Returns whether c8, Node's test runner or Vitest measures this thread's coverage. */
export function isCoverageMeasured(): boolean {
  const vitest: { config?: { coverage?: { enabled?: boolean } } } | undefined = Reflect.get(
    globalThis,
    '__vitest_worker__',
  );
  return Boolean(realProcess().env['NODE_V8_COVERAGE'] || vitest?.config?.coverage?.enabled);
}

/** False in a browser, and in the runtimes that only imitate Node. */
export const canInterrupt = (): boolean => nodeModule('node:vm') !== undefined && otherRuntime() === undefined;

/** Fake timers do not replace this clock. It is read after every event, and allocates less than `performance.now`. */
const uptime = canInterrupt() ? originalOf(builtIn('node:process').uptime) : undefined;

/** Returns the host's monotonic time in milliseconds, even during a run. */
export const hostTime = (): number => (uptime?.() as number) * 1_000;

/** The name of the script that is on the stack below interruptible code. */
export const CALLER = 'orrery-timeout';
const LONGEST_TIMEOUT_MS = 2 ** 31;

/** The script has a context of its own, so that it needs no global variable. */
interface Caller {
  readonly script: { runInContext(scope: object, options: { timeout: number }): unknown };
  readonly scope: { work?: (() => void) | undefined };
}

let caller: Caller | undefined;

/** Calls `work`, and returns false if it was interrupted. Each call starts a thread, which takes about 0.1 ms. */
export function returnsWithin(timeoutMs: number, work: () => void): boolean {
  const { script, scope } = (caller ??= {
    script: new (builtIn('node:vm').Script)('work()', { filename: CALLER }),
    scope: builtIn('node:vm').createContext({}),
  });
  let thrown: { readonly error: unknown } | undefined;
  const catching = (): void => {
    try {
      work();
    } catch (error) {
      thrown = { error };
    }
  };
  scope.work = catching;
  try {
    script.runInContext(scope, { timeout: Math.min(Math.ceil(timeoutMs), LONGEST_TIMEOUT_MS) });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return false;
  } finally {
    scope.work = undefined;
  }
  if (thrown !== undefined) throw thrown.error;
  return true;
}

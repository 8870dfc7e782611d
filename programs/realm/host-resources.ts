/**
 * Detects host resources, such as threads or files, that a program uses outside the simulation's control. It uses async
 * hooks, which are slow, so only the determinism check enables it.
 */
import { createHook } from 'node:async_hooks';
import { currentMachine } from './turn.ts';

/** Matches the async resources that run on a thread, in the kernel or in another process. */
const REAL =
  /^(FS|FILEHANDLE|STATWATCHER|DIRHANDLE|PROCESSWRAP|WORKER|MESSAGEPORT|SIGNALWRAP|TTYWRAP|GETADDRINFO|QUERYWRAP|BLOB|.*(REQUEST|JOB)$)/;
/** Matches the simulated resources that use Node's type names. */
const OWN = /^(HTTP|TCP|UDP|WRITE|SHUTDOWN|UNDICI)/;
/** Matches the stack frame of a synchronous call, which finishes before it returns. */
const AT_ONCE = /\w+Sync \(/;

/**
 * Runs `work` and returns its result. `reached` lists each kind of host resource once, such as
 * `CHECKPRIMEREQUEST at /shop/keys.js:3:9`.
 */
export function reachingTheHost<T>(work: () => T): { readonly result: T; readonly reached: readonly string[] } {
  const reached = new Map<string, string>();
  const hook = createHook({
    init(_id, type) {
      if (currentMachine() === undefined || reached.has(type) || !REAL.test(type) || OWN.test(type)) return;
      const lines = (new Error().stack ?? '').split('\n').slice(1);
      if (lines.some((line) => AT_ONCE.test(line))) return;
      const place = lines.find((line) => !/node:|AsyncHook|\/dist\/(programs|chunks|cli)\//.test(line));
      reached.set(type, `${type}${place === undefined ? '' : ` ${place.trim()}`}`);
    },
  });
  hook.enable();
  try {
    return { result: work(), reached: [...reached.values()] };
  } finally {
    hook.disable();
  }
}

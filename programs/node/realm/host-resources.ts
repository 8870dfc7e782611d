/**
 * Detects host resources, such as threads or files, that a program uses outside the simulation's control. It uses async
 * hooks, which are slow, so only the determinism check enables it.
 */
import { observeResources } from './async-state.ts';

/** Matches the async resources that run on a thread, in the kernel or in another process. */
const REAL =
  /^(FS|FILEHANDLE|STATWATCHER|DIRHANDLE|PROCESSWRAP|WORKER|MESSAGEPORT|SIGNALWRAP|TTYWRAP|GETADDRINFO|QUERYWRAP|(?!HTTP).*(REQUEST|JOB)$)/;
/** Matches the stack frame of a synchronous call, which finishes before it returns. */
const AT_ONCE = /\w+Sync \(/;

/** Simulated resources use Node's type names too, but only native ones have a native `getAsyncId`. */
function isNative(resource: object): boolean {
  const { getAsyncId } = resource as { readonly getAsyncId?: unknown };
  return typeof getAsyncId === 'function' && String(getAsyncId).includes('[native code]');
}

/**
 * Runs `work` and returns its result. `reached` lists each kind of host resource once, such as
 * `CHECKPRIMEREQUEST at /shop/keys.js:3:9`.
 */
export function reachingTheHost<T>(work: () => T): { readonly result: T; readonly reached: readonly string[] } {
  const reached = new Map<string, string>();
  observeResources((_id, type, _trigger, resource) => {
    if (reached.has(type) || !REAL.test(type) || !isNative(resource)) return;
    const lines = (new Error().stack ?? '').split('\n').slice(1);
    if (lines.some((line) => AT_ONCE.test(line))) return;
    const place = lines.find((line) => !/node:|<anonymous>\)$/.test(line));
    reached.set(type, `${type}${place === undefined ? '' : ` ${place.trim()}`}`);
  });
  try {
    return { result: work(), reached: [...reached.values()] };
  } finally {
    observeResources(undefined);
  }
}

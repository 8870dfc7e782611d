/** The host's functions that take a callback. A node's timers run in the simulation, and other callbacks are noted. */
import { isObject } from '../../base/objects.ts';
import { standIns } from '../../base/stand-ins.ts';
import { ms, type Micros } from '../../base/time.ts';
import type { HostFunction, Owner, Replacement, Substitute } from './functions.ts';
import { HostTimer, type TimerKind } from './timer.ts';
import type { SimulatedHost } from './simulated-host.ts';

/** A turn of the event loop takes some time, so that a loop of immediates can wait for the clock. */
const IMMEDIATE: Micros = 10;

/** As in Node, a delay is a whole number of milliseconds, and 1 if it is out of range. */
function delayOf(given: unknown): Micros {
  const delay = Number(given);
  return ms(delay >= 1 && delay < 2 ** 31 ? Math.trunc(delay) : 1);
}

/** `build` has no clock of its own, and a timer that is set after the last event can only be the host's. */
const isSimulated = ({ node, world, hasEnded }: SimulatedHost): boolean =>
  node !== undefined || (world.running && !hasEnded && !world.guards.isObserving);

export function startTimer(host: SimulatedHost, kind: TimerKind, [callback, ...rest]: unknown[]): HostTimer {
  if (typeof callback !== 'function') {
    const error = new TypeError(`The "callback" argument of ${kind} must be of type function`);
    throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
  }
  const delay = kind === 'setImmediate' ? IMMEDIATE : delayOf(rest.shift());
  if (host.node !== undefined) host.world.steps?.onTimer?.(host.node, delay);
  const context = host.AsyncResource && new host.AsyncResource(kind);
  return new HostTimer(host, kind, delay, function () {
    if (context === undefined) Reflect.apply(callback, this, rest);
    else context.runInAsyncScope(callback, this, ...rest);
  });
}

/**
 * A stub gets the call. If it passes it on to a real or a fake timer, as a spy does, the node's timer takes that one's place.
 * If it keeps the callback, nothing in the run will call it.
 */
const throughStub =
  (kind: TimerKind): Substitute =>
  (host, args, stub, self) => {
    const [callback, ...rest] = args;
    if (!isSimulated(host) || typeof callback !== 'function') return Reflect.apply(stub, self, args);
    let hasRun = false;
    let isReplaced = false;
    const watched = function (this: unknown, ...own: unknown[]): unknown {
      hasRun = true;
      return isReplaced ? undefined : Reflect.apply(callback, this, own);
    };
    const handle: unknown = Reflect.apply(stub, self, [watched, ...rest]);
    if (hasRun || handle instanceof HostTimer) return handle;
    isReplaced = host.dropped.cancelHostTimer(handle) || (isObject(handle) && 'hasRef' in handle);
    if (isReplaced) return startTimer(host, kind, args);
    host.dropped.note(`${kind}()`);
    return handle;
  };

const setting = (kind: TimerKind): Replacement => ({
  call(host, args, original, self) {
    if (isSimulated(host)) return startTimer(host, kind, args);
    if (!host.world.running) return host.dropped.noteEarlyTimer(`${kind}()`, Reflect.apply(original, self, args));
    // The command line allows no timer of the host. After the last event, one without a reference need not fire.
    if (!standIns.has(original)) return Reflect.apply(original, self, args);
    const timer = startTimer(host, kind, args);
    if (!host.world.guards.isObserving) host.dropped.noteLateTimer(`${kind}()`, timer);
    return timer.close();
  },
  stubbed: throughStub(kind),
});

/** Returns false if the handle is one of the host's. */
function clear(host: SimulatedHost, handle: unknown): boolean {
  const isId = typeof handle === 'number' || typeof handle === 'string';
  const timer = isId ? host.timersById.get(Number(handle)) : handle;
  if (timer instanceof HostTimer) timer.close();
  // The number of a timer that has ended must not clear one of the host's.
  return timer instanceof HostTimer || (isId && isSimulated(host));
}

const clearing: Replacement = {
  call: (host, args, original, self) => (clear(host, args[0]) ? undefined : Reflect.apply(original, self, args)),
  stubbed(host, args, stub, self) {
    clear(host, args[0]);
    return Reflect.apply(stub, self, args);
  },
};

/** The fake timers of Jest and Vitest keep the function that they replace. */
const unfaked = (given: HostFunction, key: string): HostFunction => Reflect.get(given, 'clock')?.[`_${key}`] ?? given;

/** An async node runs these callbacks in its turn. Others still run after the simulation, because Node depends on them. */
const deferring = (key: string, name: 'queueMicrotask()' | 'process.nextTick()'): Replacement => ({
  call(host, args, original, self) {
    if (host.node?.eventLoop !== undefined) return Reflect.apply(unfaked(original, key), self, args);
    host.dropped.note(name);
    return Reflect.apply(original, self, args);
  },
});

const TIMER_FUNCTIONS: Owner['replacements'] = {
  setTimeout: setting('setTimeout'),
  setInterval: setting('setInterval'),
  setImmediate: setting('setImmediate'),
  clearTimeout: clearing,
  clearInterval: clearing,
  clearImmediate: clearing,
};

/** Its stack would have only the frames of the engine, and most signals fire long after their request has ended. */
function timeoutError(): DOMException {
  const limit: unknown = Reflect.get(Error, 'stackTraceLimit');
  Reflect.set(Error, 'stackTraceLimit', 0);
  const error = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
  Reflect.set(Error, 'stackTraceLimit', limit);
  return error;
}

const timeoutSignal: Substitute = (host, args, original, self) => {
  const [delay] = args;
  if (!isSimulated(host) || !Number.isInteger(delay) || (delay as number) < 0)
    return Reflect.apply(original, self, args);
  const controller = new AbortController();
  const abort: HostFunction = () => controller.abort(timeoutError());
  startTimer(host, 'setTimeout', [abort, delay]);
  return controller.signal;
};

export const GLOBAL_TIMERS: Owner = { path: [], replacements: TIMER_FUNCTIONS };

export const OTHER_CALLBACKS: readonly Owner[] = [
  { path: ['node:timers'], replacements: TIMER_FUNCTIONS },
  { path: ['AbortSignal'], replacements: { timeout: { call: timeoutSignal } } },
  { path: [], replacements: { queueMicrotask: deferring('queueMicrotask', 'queueMicrotask()') } },
  { path: ['process'], replacements: { nextTick: deferring('nextTick', 'process.nextTick()') } },
];

/** Replaces `internalBinding('timers')`: libuv's timer and immediates become simulated events. */
import type { EventLoop, Task } from '../realm/event-loop.ts';
import { bindingOf } from '../realm/internals.ts';

export interface TimerCallbacks {
  processTimers(now: number): number;
  processImmediate(): void;
}

/**
 * The duration of a loop iteration in microseconds. It is not zero, so that polling with setImmediate lets time
 * advance.
 */
const ROUND = 1;
const COUNT = 0;

export interface TimersBinding {
  readonly binding: object;
  /** Called after Node's timer module has been loaded. */
  readonly start: (callbacks: TimerCallbacks) => void;
}

export function timersBinding(loop: EventLoop): TimersBinding {
  const given = bindingOf<{ readonly immediateInfo: Uint32Array; readonly timeoutInfo: Int32Array }>('timers');
  const immediateInfo = new Uint32Array(given.immediateInfo.length);
  const timeoutInfo = new Int32Array(given.timeoutInfo.length);
  let callbacks: TimerCallbacks;
  let timer: Task | undefined;
  let immediate: Task | undefined;
  const now = (): number => Math.floor(loop.now / 1_000);
  const schedule = (delay: number): void => {
    loop.cancel(timer);
    timer = loop.at((now() + delay) * 1_000, fire);
  };
  const fire = (): void => {
    timer = undefined;
    // A negative result means that only unreferenced timers remain.
    const next = callbacks.processTimers(now());
    loop.hold(timeoutInfo, next > 0);
    if (next !== 0) schedule(Math.max(1, Math.abs(next) - now()));
  };
  const check = (): void => {
    immediate = undefined;
    callbacks.processImmediate();
    if ((immediateInfo[COUNT] ?? 0) > 0) wantImmediate(true);
  };
  const wantImmediate = (wanted: boolean): void => {
    if (wanted) immediate ??= loop.after(ROUND, check);
  };
  const binding = {
    ...given,
    immediateInfo,
    timeoutInfo,
    getLibuvNow: now,
    scheduleTimer: schedule,
    toggleTimerRef: (isReferenced: boolean) => loop.hold(timeoutInfo, isReferenced),
    toggleImmediateRef: wantImmediate,
  };
  return { binding, start: (own) => (callbacks = own) };
}

/** Replaces `internalBinding('timers')`: libuv's timer and immediates become simulated events. */
import type { Task } from '../../os/base/event-loop.ts';
import { bindingOf } from '../realm/internals.ts';
import { attempt } from '../realm/turn.ts';
import type { Thread } from '../runtime/thread.ts';
import { recordExpiries, reportDelays } from './timeouts.ts';

export interface TimerCallbacks {
  processTimers(now: number): number;
  processImmediate(): void;
}

/** The counters that Node's library shares with the binding. */
export interface TimerCounts {
  readonly immediateInfo: Uint32Array;
  /** Its only element is the number of referenced timers. */
  readonly timeoutInfo: Int32Array;
}

/** The fields of `immediateInfo`. */
const IMMEDIATES = 0;
export const IMMEDIATE_REFS = 1;

export interface TimersBinding {
  readonly binding: object;
  /** Called after Node's timer module has been loaded. */
  readonly start: (callbacks: TimerCallbacks) => void;
}

export function timersBinding(thread: Thread): TimersBinding {
  const { loop } = thread;
  const given = bindingOf<TimerCounts>('timers');
  const immediateInfo = new Uint32Array(given.immediateInfo.length);
  const timeoutInfo = new Int32Array(given.timeoutInfo.length);
  let callbacks: TimerCallbacks;
  let timer: Task | undefined;
  let immediate: Task | undefined;
  /** It is ahead of the clock only while another thread blocks during its exit. */
  let firedAt = -Infinity;
  const now = (): number => Math.floor(Math.max(loop.now, firedAt) / 1_000);
  const schedule = (delay: number): void => {
    loop.cancel(timer);
    timer = loop.at((now() + delay) * 1_000, fire);
  };
  const fire = (): void => {
    firedAt = timer?.due ?? firedAt;
    // Even an overdue timer waits for the immediates and close callbacks of the current iteration.
    const { iterationEnd } = loop;
    if (iterationEnd !== undefined) return void (timer = loop.at(Math.max(iterationEnd, firedAt), fire));
    timer = undefined;
    // A negative result means that only unreferenced timers remain.
    let next = 0;
    toCompletion(() => (next = callbacks.processTimers(now())));
    loop.hold(timeoutInfo, next > 0);
    if (next !== 0) schedule(Math.max(1, Math.abs(next) - now()));
  };
  const check = (): void => {
    immediate = undefined;
    toCompletion(() => callbacks.processImmediate());
    wantImmediate(immediateInfo[IMMEDIATE_REFS] !== 0);
  };
  /** If the program survives a callback that throws, the remaining callbacks run at once. */
  const toCompletion = (work: () => void): void => {
    while (!attempt(thread, work) && !thread.hasEnded);
  };
  /** An unreferenced immediate does not wake the loop. It runs at the end of the millisecond, before the next timers. */
  const wantImmediate = (isReferenced: boolean): void => {
    if (isReferenced && immediate?.isReferenced === true) return;
    loop.cancel(immediate);
    immediate = undefined;
    if (isReferenced) immediate = loop.check(check);
    else if (immediateInfo[IMMEDIATES] !== 0)
      immediate = loop.after(Math.max(1, 999 - (loop.now % 1_000)), check, false);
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
  return {
    binding,
    start(own) {
      callbacks = own;
      recordExpiries(thread);
      reportDelays(thread);
    },
  };
}

/** Finds the timers of a thread that may limit a wait. Timers are matched to a wait only by when they started. */
import { noteTimer, type TimeoutState, type Wait } from '../../os/base/timeout.ts';
import type { Thread } from '../runtime/thread.ts';

/** A timer in one of Node's circular lists, or the head of the list. Times in this file are milliseconds. */
interface TimerLink {
  readonly _idlePrev: TimerLink;
  readonly _idleStart: number;
  readonly _idleTimeout: number;
  readonly _repeat: number | null;
  readonly _onTimeout?: { readonly name: string } | null;
}

interface Timers {
  readonly timerListMap: Readonly<Record<string, TimerLink>>;
  readonly timerListQueue: { peek(): TimerLink | undefined; insert(list: { readonly msecs: number }): void };
}

/** How far the start of a timeout can be from its call, or from the connection that was opened for the call. */
const NEAR = { pending: 1_000, expired: 2, connection: 20 };
const SHORTEST_TIMEOUT = 50;
const LONGEST_HEARTBEAT = 60_000;
const MAX_EXPIRED = 8_192;

/** When the expired timers started, the latest start that was dropped from that list, and the first start of each delay. */
const expiries = new WeakMap<
  Thread,
  { readonly starts: number[]; dropped: number; readonly firsts: Map<number, number> }
>();

const timersOf = (thread: Thread): Timers => thread.library('internal/timers') as unknown as Timers;

/** Records the timers that expire. Node peeks at each list in its queue before it runs that list's timers. */
export function recordExpiries(thread: Thread): void {
  const expired = { starts: [] as number[], dropped: -Infinity, firsts: new Map<number, number>() };
  expiries.set(thread, expired);
  const queue = timersOf(thread).timerListQueue;
  const peek = queue.peek.bind(queue);
  queue.peek = () => {
    const list = peek();
    const now = thread.loop.now / 1_000;
    for (let timer = list?._idlePrev; timer && timer !== list; timer = timer._idlePrev) {
      if (timer._idleTimeout < SHORTEST_TIMEOUT || timer._idleStart + Math.trunc(timer._idleTimeout) > now) break;
      if (expired.firsts.size < MAX_EXPIRED && !expired.firsts.has(timer._idleTimeout))
        expired.firsts.set(timer._idleTimeout, timer._idleStart);
      if (timer._repeat === null && expired.starts.push(timer._idleStart) > MAX_EXPIRED)
        expired.dropped = Math.max(expired.dropped, ...expired.starts.splice(0, MAX_EXPIRED / 2));
    }
    return list;
  };
}

/** Reports the delays of timers, including those that are cleared. Node queues one list for each delay in use. */
export function reportDelays(thread: Thread): void {
  const queue = timersOf(thread).timerListQueue;
  const insert = queue.insert.bind(queue);
  queue.insert = (list) => {
    noteTimer(thread.machine, list.msecs * 1_000);
    insert(list);
  };
}

/** Whether a timer started after the first fault, with a delay that the program did not use before it. */
function isBackoff(thread: Thread, timer: TimerLink, faultAge: number): boolean {
  const first = expiries.get(thread)?.firsts.get(timer._idleTimeout) ?? timer._idleStart;
  return first >= (thread.loop.now - faultAge) / 1_000 - NEAR.pending;
}

export function timeoutIn(thread: Thread, { age, connectionAge = age, faultAge }: Wait): TimeoutState {
  const began = (thread.loop.now - age) / 1_000;
  const opened = (thread.loop.now - connectionAge) / 1_000;
  for (const list of Object.values(timersOf(thread).timerListMap))
    for (let timer = list._idlePrev; timer !== list; timer = timer._idlePrev) {
      // An HTTP server's own interval only ends incoming requests.
      if (timer._onTimeout?.name === 'bound checkConnections') continue;
      if (faultAge !== undefined && isBackoff(thread, timer, faultAge)) return 'pending';
      // A heartbeat or an overall deadline can be as old as the connection.
      const from = timer._idleTimeout <= LONGEST_HEARTBEAT ? opened : began;
      if (timer._idleStart >= from - NEAR.pending && timer._idleStart <= began + NEAR.pending) return 'pending';
    }
  const { starts = [], dropped = -Infinity } = expiries.get(thread) ?? {};
  const from = began - opened < NEAR.connection ? opened - NEAR.connection : began - NEAR.expired;
  return dropped >= from || starts.some((at) => at >= from && at <= began + NEAR.expired) ? 'expired' : 'none';
}

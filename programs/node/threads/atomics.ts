/**
 * `Atomics.wait`, `waitAsync` and `notify` for the threads of one process.
 *
 * A thread cannot be suspended, so a blocking wait runs the pending callbacks of the other threads until it is
 * notified. No virtual time passes: a wait that none of them ends times out at once. While the process exits, the
 * others' timers also fire early, because the workers of loggers poll for the last lines.
 */
import { AsyncResource } from 'node:async_hooks';
import { isNested, runPromiseJobs, whileSuspended } from '../realm/nested-turns.ts';
import { viewOf } from '../realm/turn.ts';
import type { Replacements } from '../realm/view.ts';
import type { ProcessServices, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { familyOf, LATENCY } from './family.ts';

interface Waiter {
  readonly thread: Thread;
  /** The first byte of the element. */
  readonly cell: Uint8Array;
  readonly wake: () => void;
}

type Outcome = 'ok' | 'timed-out';
type Handler = ((outcome: Outcome) => unknown) | null | undefined;

/** A wait gives up after this many callbacks of other threads, which may poll forever. */
const MAX_CALLBACKS = 10_000;
const { wait: nativeWait, notify: nativeNotify } = Atomics;
const waiting = new WeakMap<ProcessServices, Set<Waiter>>();
/** The time at which the waits of an exiting process would have timed out. */
const deadlines = new WeakMap<Thread, number>();

function waitersOf({ owner }: Thread): Set<Waiter> {
  const waiters = waiting.get(owner) ?? new Set();
  waiting.set(owner, waiters);
  return waiters;
}

const cellOf = (array: Int32Array, index: number): Uint8Array =>
  new Uint8Array(array.buffer, array.byteOffset + (Math.trunc(index) || 0) * array.BYTES_PER_ELEMENT, 1);

/** Different `SharedArrayBuffer` objects can share their memory, which shows when one of them is written. */
function isSameCell(first: Uint8Array, second: Uint8Array): boolean {
  const value = first[0] as number;
  if (first.byteOffset !== second.byteOffset || second[0] !== value) return false;
  first[0] = value ^ 1;
  const isSame = second[0] !== value;
  first[0] = value;
  return isSame;
}

const limitOf = (given: unknown): number => (Number.isNaN(Number(given)) ? Infinity : Math.max(0, Number(given)));

/** Runs the callbacks of the other threads until `isDone`, or until they have none left. */
function runOthers(thread: Thread, isDone: () => boolean, runsJobs: boolean, until?: number): void {
  const { threads } = familyOf(thread);
  const loops = (): Set<Thread['loop']> =>
    new Set([...threads].flatMap((other) => (viewOf(other).isSuspended ? [] : other.loop)));
  let count = 0;
  for (let round = 0; threads.size > 1 && !isDone(); round++) {
    const before = count;
    const runAhead = (): void => {
      while (count < MAX_CALLBACKS && !isDone() && thread.loop.runAhead(loops(), until)) count++;
    };
    whileSuspended(thread, () => thread.owner.pool.whileBlocked(thread, runAhead));
    if (isDone() || !runsJobs || (round > 0 && count === before)) return;
    runPromiseJobs();
  }
}

function wait(thread: Thread, array: Int32Array, index: number, value: number, timeout: unknown): string {
  if (nativeWait(array, index, value, 0) === 'not-equal') return 'not-equal';
  // A loop of waits that time out is a busy-wait.
  thread.readClock();
  const limit = limitOf(timeout);
  if (limit === 0) return 'timed-out';
  let isWoken = false;
  const waiter: Waiter = { thread, cell: cellOf(array, index), wake: () => (isWoken = true) };
  waitersOf(thread).add(waiter);
  // The promise jobs of the others cannot run without those of this thread, so they run only as a last resort.
  const isExiting = Reflect.get(thread.process, '_exiting') === true;
  const isDone = (): boolean => isWoken || thread.hasEnded;
  runOthers(thread, isDone, limit === Infinity || isExiting);
  if (isExiting && thread.isMain && !isDone()) {
    deadlines.set(thread, (deadlines.get(thread) ?? thread.loop.now) + limit * 1_000);
    runOthers(thread, isDone, true, deadlines.get(thread));
  }
  waitersOf(thread).delete(waiter);
  thread.assertRunning();
  if (isWoken) return 'ok';
  if (limit !== Infinity) return 'timed-out';
  throw refusal(
    'Atomics.wait without a timeout, for something that no other thread is about to do,',
    "use Atomics.waitAsync or messages (most worker pools have an option, such as piscina's atomics: 'disabled')",
  );
}

/**
 * Returns a promise and the function that fulfils it. Inside another thread's wait, where promise jobs cannot run, that
 * function calls the promise's handlers directly.
 */
function promiseOfOutcome(): readonly [Promise<Outcome>, (outcome: Outcome) => void] {
  let fulfil: (outcome: Outcome) => void;
  const promise = new Promise<Outcome>((resolve) => (fulfil = resolve));
  const later = promise.then.bind(promise);
  const handlers = new Set<(outcome: Outcome) => void>();
  const then = (handler: Handler): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const run = AsyncResource.bind((outcome: Outcome): void => {
        if (!handlers.delete(run)) return;
        try {
          resolve(typeof handler === 'function' ? handler(outcome) : outcome);
        } catch (error) {
          reject(error as Error);
        }
      });
      handlers.add(run);
      void later(run);
    });
  // oxlint-disable-next-line unicorn/no-thenable -- It is a promise already.
  Reflect.defineProperty(promise, 'then', { value: then, writable: true, configurable: true });
  const settle = (outcome: Outcome): void => {
    fulfil(outcome);
    if (isNested()) for (const run of handlers) run(outcome);
  };
  return [promise, settle];
}

/** As in Node, the wait does not keep the event loop alive. */
function waitAsync(thread: Thread, array: Int32Array, index: number, value: number, timeout: unknown): object {
  const limit = limitOf(timeout);
  const now = nativeWait(array, index, value, 0);
  if (now === 'not-equal' || limit === 0) return { async: false, value: now };
  const { loop } = thread;
  const [promise, settle] = promiseOfOutcome();
  const expire = (): void => void (waitersOf(thread).delete(waiter) && settle('timed-out'));
  const timer = limit === Infinity ? undefined : loop.at(loop.now + Math.ceil(limit * 1_000), expire);
  const wake = (): void => {
    loop.cancel(timer);
    loop.after(LATENCY, () => settle('ok'));
  };
  const waiter: Waiter = { thread, cell: cellOf(array, index), wake };
  waitersOf(thread).add(waiter);
  return { async: true, value: promise };
}

function notify(thread: Thread, array: Int32Array, index: number, count: unknown): number {
  nativeNotify(array, index, 0);
  const most = count === undefined ? Infinity : Math.trunc(Number(count));
  const cell = cellOf(array, index);
  const waiters = waitersOf(thread);
  let woken = 0;
  for (const waiter of waiters) {
    if (waiter.thread.hasEnded) waiters.delete(waiter);
    else if (woken < most && isSameCell(cell, waiter.cell)) {
      waiters.delete(waiter);
      waiter.wake();
      woken++;
    }
  }
  return woken;
}

export const atomicsOf = (thread: Thread): Replacements =>
  ({
    wait: wait.bind(undefined, thread),
    waitAsync: waitAsync.bind(undefined, thread),
    notify: notify.bind(undefined, thread),
  }) as Replacements;

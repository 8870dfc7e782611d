/**
 * Runs the turns of other threads while one thread is blocked in the middle of its own, as in `Atomics.wait`.
 *
 * The blocked thread's ticks are postponed. Promise jobs cannot be, because V8 has one queue for them and cannot drain
 * it inside a job. A nested turn therefore leaves its jobs in the queue, between two jobs that switch to its thread and
 * back.
 */
import { asyncInternals } from './async-state.ts';
import { bindingOf, nodeRequire } from './internals.ts';
import { currentMachine, runCallback, setNesting, switchTo, viewOf } from './turn.ts';
import type { Nesting, RealmMachine } from './turn.ts';
import { asHost } from '../../os/base/as-host.ts';

interface Tick {
  readonly callback: (...args: unknown[]) => void;
  readonly args: readonly unknown[] | undefined;
  readonly [symbol: symbol]: unknown;
}

interface TickQueue {
  push(tick: Tick): void;
  shift(): Tick | null;
}

interface JobQueue {
  enqueueMicrotask(job: () => void): void;
  runMicrotasks(): void;
}

const { nextTick } = process;
const jobs = (): JobQueue => bindingOf('task_queue');
let found: TickQueue | undefined;

/** Node does not export its queue of ticks, so this function observes where a tick goes. */
function tickQueue(): TickQueue {
  if (found !== undefined) return found;
  const { prototype } = nodeRequire('internal/fixed_queue') as { readonly prototype: TickQueue };
  const { push } = prototype;
  asHost(() => {
    prototype.push = function (this: TickQueue) {
      found = this as TickQueue;
    };
    nextTick(() => {});
    prototype.push = push;
  });
  return found as unknown as TickQueue;
}

function runTicks(): void {
  const { hooks, frames } = asyncInternals();
  const { async_id_symbol: id, trigger_async_id_symbol: trigger } = hooks.symbols;
  for (let tick = tickQueue().shift(); tick !== null; tick = tickQueue().shift()) {
    const key = Object.getOwnPropertySymbols(tick).find(({ description }) => description === 'kAsyncContextFrame');
    const frame = frames?.exchange(tick[key as symbol]);
    hooks.emitBefore(tick[id], tick[trigger], tick);
    try {
      Reflect.apply(tick.callback, undefined, tick.args ?? []);
    } finally {
      hooks.emitDestroy(tick[id]);
    }
    hooks.emitAfter(tick[id]);
    frames?.exchange(frame);
  }
}

const NESTING: Nesting = {
  drain: runTicks,
  around(machine, work) {
    const round = new Round(machine);
    round.isNeeded = true;
    jobs().enqueueMicrotask(() => round.open());
    work();
    jobs().enqueueMicrotask(() => round.close());
  },
};

/** Interrupts the current turn in favour of `machine` or the host, and returns the function that resumes it. */
function interrupt(machine: RealmMachine | undefined): () => void {
  const queue = tickQueue();
  const outer = currentMachine();
  const ticks: Tick[] = [];
  for (let tick = queue.shift(); tick !== null; tick = queue.shift()) ticks.push(tick);
  const nesting = setNesting(NESTING);
  switchTo(machine, true);
  return () => {
    switchTo(outer, true);
    setNesting(nesting);
    for (const tick of ticks) queue.push(tick);
  };
}

/** Returns a function that stops watching and reports whether the current thread may have queued a promise job. */
function watchJobs(machine: RealmMachine): () => boolean {
  const { wrap } = asyncInternals();
  const lastId = (): unknown => wrap.async_id_fields[wrap.constants.kAsyncIdCounter];
  const began = lastId();
  let isActive = false;
  viewOf(machine).async.useHooks();
  const own = wrap.getPromiseHooks() as (((...args: unknown[]) => void) | undefined)[];
  const watched = (hook: (typeof own)[number]): unknown => {
    return (...args: unknown[]) => {
      isActive = true;
      hook?.(...args);
    };
  };
  const watching = [watched(own[0]), own[1], own[2], watched(own[3])];
  wrap.setPromiseHooks(...watching);
  return () => {
    wrap.setPromiseHooks(...wrap.getPromiseHooks().map((hook, i) => (hook === watching[i] ? own[i] : hook)));
    // `queueMicrotask` takes an async id.
    return isActive || lastId() !== began;
  };
}

/** Consecutive promise jobs of one thread. The jobs that they queue form the next round. */
class Round {
  isNeeded = false;
  close = (): void => {};
  private readonly machine: RealmMachine;

  constructor(machine: RealmMachine) {
    this.machine = machine;
  }

  open(): void {
    if (!this.isNeeded) return;
    const { machine } = this;
    const next = new Round(machine);
    jobs().enqueueMicrotask(() => next.open());
    const resume = interrupt(machine);
    const stopWatching = watchJobs(machine);
    this.close = () => {
      runCallback(machine, () => {});
      next.isNeeded = stopWatching();
      resume();
      machine.hasLoaded = false;
      jobs().enqueueMicrotask(() => next.close());
    };
  }
}

/** Runs `work`, which may start turns of other threads, in the middle of a turn of `machine`. */
export function whileSuspended(machine: RealmMachine, work: () => void): void {
  const view = viewOf(machine);
  const resume = interrupt(undefined);
  view.isSuspended = true;
  try {
    work();
  } finally {
    view.isSuspended = false;
    resume();
  }
}

/** Whether the current turn runs inside that of another thread. */
export function isNested(): boolean {
  const nesting = setNesting(undefined);
  setNesting(nesting);
  return nesting !== undefined;
}

/** Runs the queued promise jobs of all threads, including the current one. Inside a promise job it does nothing. */
export function runPromiseJobs(): void {
  if (!isNested()) jobs().runMicrotasks();
}

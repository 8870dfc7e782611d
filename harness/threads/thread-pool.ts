/** The pool of watched threads on which every command and `runFile` execute their runs. */
import { setImmediate } from 'node:timers';
import type { WatchedThread } from './watched-thread.ts';

export interface Placement {
  /** Whether the task goes before all that are not urgent. */
  readonly isUrgent?: boolean;
  /** The tasks of a group prefer a thread that has run one of them, because it has their optimised code or their recordings. */
  readonly group?: string | undefined;
  /** Whether the task gets a thread of its own, so that no state carries over. */
  readonly isFresh?: boolean;
}

/** A slot runs one task at a time. It gets a thread when a task needs one, and another if that one dies. */
interface Slot {
  thread: WatchedThread | undefined;
  readonly groups: Set<string | undefined>;
}

interface Waiter {
  readonly group: string | undefined;
  readonly take: (slot: Slot) => void;
}

/** A slot chooses among this many waiting tasks, so that its preference does not delay the earliest results. */
const LOOK_AHEAD = 64;

export class ThreadPool {
  readonly #start: (isFresh: boolean) => WatchedThread;
  readonly #slots: readonly Slot[];
  /** The slot that was released last is at the end. No task waits while a slot is free. */
  readonly #free: Slot[];
  readonly #urgent: Waiter[] = [];
  readonly #waiting: Waiter[] = [];
  readonly #threads: Set<WatchedThread>;
  #hasEnded = false;

  /** The pool takes over the idle threads of `earlier`. */
  constructor(size: number, start: (isFresh: boolean) => WatchedThread, earlier?: ThreadPool) {
    const started = earlier === undefined ? [] : [...earlier.#threads];
    this.#start = start;
    this.#threads = new Set(started);
    this.#slots = Array.from({ length: size }, (_, i) => ({ thread: started[i], groups: new Set() }));
    this.#free = this.#slots.toReversed();
  }

  /**
   * Gives `work` a thread until it has settled.
   * @throws Error if the pool ends before that.
   */
  async use<T>(work: (thread: WatchedThread) => Promise<T>, placement: Placement = {}): Promise<T> {
    const { isUrgent = false, group, isFresh = false } = placement;
    const queue = isUrgent ? this.#urgent : this.#waiting;
    const slot = this.#takeFree(group) ?? (await new Promise<Slot>((take) => void queue.push({ group, take })));
    if (group !== undefined) slot.groups.add(group);
    let thread: WatchedThread | undefined;
    try {
      if (this.#hasEnded) throw new Error('the pool has ended');
      // A thread can also die while it is idle.
      if (slot.thread?.isDead === true) slot.thread = undefined;
      thread = isFresh ? this.#add(true) : (slot.thread ??= this.#add(false));
      return await work(thread);
    } finally {
      if (isFresh) await thread?.end();
      if (thread?.isDead === true) this.#threads.delete(thread);
      // The caller sees the result before the next task starts, because it may end the pool or add an urgent task.
      if (this.#waiting.length > 0) setImmediate(() => this.#release(slot));
      else this.#release(slot);
    }
  }

  /** The tasks in progress fail, unless `retire` keeps their threads. */
  async end(retire = (thread: WatchedThread): Promise<void> => thread.end()): Promise<void> {
    this.#hasEnded = true;
    await Promise.all([...this.#threads].map(retire));
  }

  #add(isFresh: boolean): WatchedThread {
    const thread = this.#start(isFresh);
    this.#threads.add(thread);
    return thread;
  }

  #takeFree(group: string | undefined): Slot | undefined {
    // Without a slot of the group, the index -1 selects the last one.
    const index = this.#free.findLastIndex(({ groups }) => groups.has(group));
    return this.#free.splice(index, 1)[0];
  }

  #release(slot: Slot): void {
    const waiter = this.#urgent.shift() ?? this.#takeWaiter(slot);
    if (waiter === undefined) this.#free.push(slot);
    else waiter.take(slot);
  }

  /** Takes the first task whose group this slot has run or no slot has run, or else the first task. */
  #takeWaiter(slot: Slot): Waiter | undefined {
    const suits = ({ group }: Waiter): boolean =>
      slot.groups.has(group) || !this.#slots.some(({ groups }) => groups.has(group));
    const index = this.#waiting.slice(0, LOOK_AHEAD).findIndex(suits);
    return this.#waiting.splice(Math.max(0, index), 1)[0];
  }
}

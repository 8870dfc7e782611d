/**
 * libuv's thread pool, which the threads of a process share. Jobs start in the order of their submission, take effect
 * after a seeded time, and complete in a poll phase of the event loop that submitted them.
 */
import type { JobTimes, PoolTiming } from '../../os/base/pool-timing.ts';
import type { Thread } from './thread.ts';

export interface PoolJob {
  /** The job's computation on a real machine, in microseconds. */
  readonly cost?: number;
  /** Whether it is a name lookup. Lookups occupy at most half of the threads. */
  readonly isLookup?: boolean;
  /** Has the job's effect. It must not call the program. If it returns a `Wait`, the job keeps its thread for that. */
  readonly work?: () => Wait | void;
  /** Reports the result to the program. */
  readonly done: () => void;
}

/** Starts an operation, such as a flush, and calls `resume` at its end. */
export type Wait = (resume: () => void) => void;

interface Entry {
  readonly thread: Thread;
  readonly job: PoolJob;
  readonly work: PoolJob['work'];
  hasWorked: boolean;
}

const DEFAULT_SIZE = 4;
const MAX_SIZE = 1_024;

/** The fixed times of a thread without `poolTiming`, in microseconds. */
const FIXED = { job: 1, lookup: 10 } as const;

/** Stands in the queue for the next lookup, as libuv's `run_slow_work_message` does. */
const NEXT_LOOKUP = Symbol('next lookup');

/** libuv reads the variable with `atoi` into an unsigned integer. */
function sizeOf(text: string | undefined): number {
  if (text === undefined) return DEFAULT_SIZE;
  return Math.min(MAX_SIZE, Number.parseInt(text, 10) >>> 0 || 1);
}

export class ThreadPool {
  /** When a job last completed, on the machine's monotonic clock. */
  completedAt = -Infinity;
  private readonly env: () => Readonly<Record<string, string | undefined>>;
  /** The first job fixes it. */
  private size = 0;
  private queue: (Entry | typeof NEXT_LOOKUP)[] = [];
  private lookups: Entry[] = [];
  private hasQueuedLookup = false;
  private readonly running = new Set<Entry>();
  private readonly blocked = new Set<Thread>();
  /** The jobs that have not completed, in the order of their submission. */
  private readonly pending = new Set<Entry>();
  /** The time of each thread's latest poll for results. */
  private readonly polls = new WeakMap<Thread, number>();

  constructor(env: ThreadPool['env']) {
    this.env = env;
  }

  get isBusy(): boolean {
    return this.pending.size > 0;
  }

  /** The job keeps the event loop of `thread` alive until it has completed. */
  submit(thread: Thread, job: PoolJob): void {
    if (thread.poolTiming === undefined) return runWithFixedTime(thread, job);
    if (thread.hasEnded) return;
    this.size ||= sizeOf(this.env()['UV_THREADPOOL_SIZE']);
    const work = job.work && (thread.observer?.bind(job.work) ?? job.work);
    const entry: Entry = { thread, job, work, hasWorked: false };
    this.pending.add(entry);
    thread.loop.requests++;
    if (job.isLookup === true) {
      this.lookups.push(entry);
      this.queueLookup();
    } else this.queue.push(entry);
    this.startJobs(entry);
  }

  /** Lets the remaining jobs of an exiting thread take effect, without their callbacks. Node waits for them too. */
  drain(thread: Thread): void {
    for (const entry of this.pending) if (entry.thread === thread) this.perform(entry)?.(() => {});
  }

  /** A real pool keeps working while a thread blocks. Here that thread's jobs cannot end, so they occupy no thread. */
  whileBlocked(thread: Thread, act: () => void): void {
    this.blocked.add(thread);
    try {
      this.startJobs();
      act();
    } finally {
      this.blocked.delete(thread);
    }
  }

  /** Drops the jobs of a thread that has ended. */
  abandon(thread: Thread): void {
    for (const entry of this.pending) {
      if (entry.thread !== thread) continue;
      this.pending.delete(entry);
      this.running.delete(entry);
    }
    this.queue = this.queue.filter((entry) => entry === NEXT_LOOKUP || entry.thread !== thread);
    this.lookups = this.lookups.filter((entry) => entry.thread !== thread);
    if (!thread.isMain) this.startJobs();
  }

  /** Returns the number of occupied threads, or of those with a lookup. */
  private occupied(onlyLookups: boolean): number {
    let count = 0;
    for (const { thread, job } of this.running)
      if (!this.blocked.has(thread) && (!onlyLookups || job.isLookup === true)) count++;
    return count;
  }

  private queueLookup(): void {
    if (this.hasQueuedLookup || this.lookups.length === 0) return;
    this.hasQueuedLookup = true;
    this.queue.push(NEXT_LOOKUP);
  }

  /** `submitted` is the job whose caller is running. */
  private startJobs(submitted?: Entry): void {
    while (this.queue.length > 0 && this.occupied(false) < this.size) {
      const entry = this.takeNext();
      if (entry === undefined) return;
      this.start(entry, entry === submitted);
    }
  }

  private takeNext(): Entry | undefined {
    const next = this.queue.shift();
    if (next !== NEXT_LOOKUP) return next;
    this.hasQueuedLookup = false;
    const lookup = this.occupied(true) < this.size / 2 ? this.lookups.shift() : undefined;
    const entry = lookup ?? this.takeNext();
    this.queueLookup();
    return entry;
  }

  private start(entry: Entry, isInCall: boolean): void {
    const { loop, poolTiming } = entry.thread;
    const times = (poolTiming as PoolTiming).sample(entry.job.cost ?? 0, this.pending.size > 1);
    this.running.add(entry);
    const finish = (): void => this.finish(entry, times);
    const proceed = (delay: number): void => {
      const wait = this.perform(entry);
      if (wait !== undefined) wait(() => loop.after(delay, finish));
      else if (delay > 0 || isAtOnce) loop.after(delay, finish);
      else finish();
    };
    const isAtOnce = isInCall && times.effect === 0;
    if (isAtOnce) proceed(Math.max(loop.untilPoll, times.finish));
    else if (entry.work === undefined) loop.after(Math.max(1, times.effect + times.finish), finish);
    else loop.after(Math.max(1, times.effect), () => proceed(times.finish));
  }

  private perform(entry: Entry): Wait | undefined {
    if (entry.hasWorked) return undefined;
    entry.hasWorked = true;
    return entry.work?.() ?? undefined;
  }

  /** One poll collects all results that are ready, and reports them in the order in which their jobs finished. */
  private finish(entry: Entry, { wakeUp }: JobTimes): void {
    const { thread, job } = entry;
    const { loop } = thread;
    const planned = this.polls.get(thread) ?? -Infinity;
    const at = planned >= loop.now ? planned : loop.now + wakeUp;
    this.polls.set(thread, at);
    loop.result(at, () => {
      this.pending.delete(entry);
      this.completedAt = loop.now;
      loop.requests--;
      job.done();
    });
    this.running.delete(entry);
    this.startJobs();
  }
}

function runWithFixedTime({ loop }: Thread, { work, done, isLookup }: PoolJob): void {
  const wait = work?.();
  if (wait === undefined) loop.after(isLookup === true ? FIXED.lookup : FIXED.job, done);
  else wait(() => loop.after(0, done));
}

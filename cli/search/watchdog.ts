/**
 * The watchdog for worker tasks. A worker sends a heartbeat before each run. If none arrives for too long, or the
 * worker dies, the task fails and reports which schedule was in progress, and with which faults.
 */
import type { ScheduleJson } from './search-task.ts';

/**
 * Returns how many milliseconds a worker may go without starting a run. The value can shrink when the search is
 * interrupted.
 */
export interface TimeoutSource {
  (): number;
}

const LOOK_MS = 250;

/** The indices of the counters in a heartbeat's buffer. Two slots for faults follow them, each with its length here. */
const Counter = { beats: 0, begun: 1, paused: 2, slot: 3, lengths: 4 } as const;
const COUNTERS = 6;
const SLOT_BYTES = 64 * 1_024;

/** The progress of a task, in shared memory, so that it can be read after the worker has died or hung. */
export class Heartbeat {
  readonly buffer: SharedArrayBuffer;
  readonly #counters: Int32Array;

  constructor(buffer = new SharedArrayBuffer(4 * COUNTERS + 2 * SLOT_BYTES)) {
    this.buffer = buffer;
    this.#counters = new Int32Array(buffer, 0, COUNTERS);
  }

  get beats(): number {
    return Atomics.load(this.#counters, Counter.beats);
  }

  /** The number of schedules that the worker has started. A reactive schedule takes two runs. */
  get begun(): number {
    return Atomics.load(this.#counters, Counter.begun);
  }

  /** The faults of the last schedule that was started, as far as they were chosen. Undefined if they did not fit. */
  get schedule(): ScheduleJson | undefined {
    const slot = Atomics.load(this.#counters, Counter.slot);
    const length = Atomics.load(this.#counters, Counter.lengths + slot);
    return length === 0 ? undefined : (JSON.parse(this.#slot(slot).toString('utf8', 0, length)) as ScheduleJson);
  }

  reset(): void {
    this.#counters.fill(0);
  }

  beat(): void {
    Atomics.add(this.#counters, Counter.beats, 1);
  }

  get isPaused(): boolean {
    return Atomics.load(this.#counters, Counter.paused) === 1;
  }

  /** Runs work whose time the watchdog does not count, such as a Go build. */
  paused<T>(work: () => T): T {
    Atomics.store(this.#counters, Counter.paused, 1);
    try {
      return work();
    } finally {
      Atomics.store(this.#counters, Counter.paused, 0);
    }
  }

  beginSchedule(): void {
    this.publish([]);
    Atomics.add(this.#counters, Counter.begun, 1);
    this.beat();
  }

  /** Writes to the unused slot and then switches to it, because the worker may be terminated at any moment. */
  publish(schedule: ScheduleJson): void {
    const slot = 1 - Atomics.load(this.#counters, Counter.slot);
    const text = JSON.stringify(schedule);
    const length = Buffer.byteLength(text) > SLOT_BYTES ? 0 : this.#slot(slot).write(text);
    Atomics.store(this.#counters, Counter.lengths + slot, length);
    Atomics.store(this.#counters, Counter.slot, slot);
  }

  #slot(slot: number): Buffer {
    return Buffer.from(this.buffer, 4 * COUNTERS + slot * SLOT_BYTES, SLOT_BYTES);
  }
}

/** Thrown when a task's worker dies or hangs. */
export class LostWorker extends Error {
  /** The number of schedules that the worker had started in the task. */
  readonly begun: number;
  /** The faults of the last one, if they are known. */
  readonly schedule: ScheduleJson | undefined;

  constructor(why: string, begun: number, schedule?: ScheduleJson) {
    super(why);
    this.name = 'LostWorker';
    this.begun = begun;
    this.schedule = schedule;
  }
}

/**
 * Calls `giveUp` if no run starts within `patience`. A task that is still queued never times out. Returns a function
 * that stops the watchdog.
 */
export function watch(pulse: Heartbeat, patience: TimeoutSource, giveUp: () => void): () => void {
  let last = 0;
  let idle = 0;
  // Count ticks instead of reading the clock, so that time during system sleep does not count.
  const timer = setInterval(() => {
    const { beats } = pulse;
    idle = beats === last && !pulse.isPaused ? idle + LOOK_MS : 0;
    last = beats;
    if (beats > 0 && idle >= patience()) giveUp();
  }, LOOK_MS);
  return () => clearInterval(timer);
}

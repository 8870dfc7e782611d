/**
 * The watchdog for worker tasks. A worker sends a heartbeat before each run. If none arrives for too long, or the
 * worker dies, the task fails and reports which schedule was in progress, and with which faults.
 */
// A test that calls `runFile` may have fake timers in the place of the global ones.
import { clearInterval, setInterval } from 'node:timers';
import type { Activity } from '../../programs/os/base/activity.ts';
import { durationText } from '../../sim/base/time.ts';
import { faultJson } from '../../sim/faults/core/fault-json.ts';
import type { Fault, SearchOutcome } from '../../sim/index.ts';
import { isDebugged } from '../host/debugger.ts';

type ScheduleJson = SearchOutcome['schedule'];

/**
 * Returns how many milliseconds a worker may go without starting a run. The value can shrink when the search is
 * interrupted.
 */
export interface TimeoutSource {
  (): number;
}

const LOOK_MS = 250;
/** A handler of a model takes microseconds, so one that takes this long, and half of the timeout, never returns. */
const NEVER_RETURNS_MS = 2_000;
/** The same for a callback of a program, which may load modules or compute for many seconds. */
const NEVER_YIELDS_MS = 30_000;
/** A timeout of at least this length guards against hangs, so milestones restart it. A shorter one is a strict limit. */
const RESTARTABLE_MS = 60_000;

/** The indices of the counters in a heartbeat's buffer. Two slots for faults follow them, each with its length here. */
const Counter = {
  beats: 0,
  begun: 1,
  paused: 2,
  slot: 3,
  activity: 4,
  halt: 5,
  halted: 6,
  milestones: 7,
  lengths: 8,
} as const;
const COUNTERS = 10;
/** The values of `Counter.halted` after 0. */
const Halted = { reporting: 1, blocked: 2 } as const;
/** The time that a halted worker gets for `onHalt`, in milliseconds. */
const REPORT_MS = 5_000;
const SLOT_BYTES = 64 * 1_024;

/** The progress of a task, in shared memory, so that it can be read after the worker has died or hung. */
export class Heartbeat {
  readonly buffer: SharedArrayBuffer;
  readonly #counters: Int32Array;
  readonly #bytes: Buffer;
  /** In the worker, the faults that the current slot describes. */
  #published: readonly Fault[] = [];
  #activities = 0;
  /** In the worker, this is called before it blocks in `halt`. */
  onHalt: (() => void) | undefined;

  constructor(buffer = new SharedArrayBuffer(4 * COUNTERS + 2 * SLOT_BYTES)) {
    this.buffer = buffer;
    this.#counters = new Int32Array(buffer, 0, COUNTERS);
    this.#bytes = Buffer.from(buffer, 4 * COUNTERS);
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
    if (length === 0) return undefined;
    const fields = this.#bytes.toString('utf8', slot * SLOT_BYTES, slot * SLOT_BYTES + length);
    return Array.from(JSON.parse(`{${fields}}`) as ArrayLike<Fault>, faultJson);
  }

  reset(): void {
    this.#counters.fill(0);
  }

  beat(): void {
    Atomics.add(this.#counters, Counter.beats, 1);
  }

  /** Counts the progress within runs. Each run has a bounded number of milestones, so an endless one still times out. */
  get milestones(): number {
    return Atomics.load(this.#counters, Counter.milestones);
  }

  addMilestone(): void {
    Atomics.add(this.#counters, Counter.milestones, 1);
  }

  /** Identifies the current activity: positive for a handler, negative for a program, and 0 for the simulator. */
  get activity(): number {
    return Atomics.load(this.#counters, Counter.activity);
  }

  /** This is called for every event, so it avoids the cost of an atomic write. */
  begins(activity: Activity): void {
    const id = (this.#activities = (this.#activities & 0xfff_ffff) + 1);
    this.#counters[Counter.activity] = activity === 'simulator' ? 0 : activity === 'handler' ? id : -id;
    if (this.#counters[Counter.halt] === 0) return;
    if (this.onHalt !== undefined) {
      this.#setHalted(Halted.reporting);
      this.onHalt();
    }
    this.#setHalted(Halted.blocked);
    Atomics.wait(this.#counters, Counter.halt, 1);
  }

  #setHalted(state: number): void {
    Atomics.store(this.#counters, Counter.halted, state);
    Atomics.notify(this.#counters, Counter.halted);
  }

  /**
   * Makes the worker block before its next activity, and returns whether it has within `waitMs`. It can be terminated
   * safely there, whereas terminating it in native code, such as Node's HTTP parser, can abort the process.
   */
  halt(waitMs: number): boolean {
    Atomics.store(this.#counters, Counter.halt, 1);
    if (Atomics.wait(this.#counters, Counter.halted, 0, waitMs) === 'timed-out') return false;
    Atomics.wait(this.#counters, Counter.halted, Halted.reporting, REPORT_MS);
    return true;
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

  /**
   * A storm calls this for each of its faults, so only the changes are appended to the current slot. If that is full, all
   * faults go to the other one. The counters change last, because the worker may be terminated at any moment.
   * Undefined means that the faults are not known.
   */
  publish(faults: readonly Fault[] | undefined): void {
    const slot = Atomics.load(this.#counters, Counter.slot);
    if (faults === undefined) return void this.#write(slot, 0, '');
    const used = Atomics.load(this.#counters, Counter.lengths + slot);
    const earlier = this.#published;
    this.#published = faults.slice();
    if (used > 0 && this.#write(slot, used, `,${changedFields(earlier, faults)}`)) return;
    if (!this.#write(1 - slot, 0, changedFields([], faults))) this.#write(1 - slot, 0, '');
    Atomics.store(this.#counters, Counter.slot, 1 - slot);
  }

  /** Returns false, and changes nothing, if the text does not fit. */
  #write(slot: number, offset: number, text: string): boolean {
    const length = offset + Buffer.byteLength(text);
    if (length > SLOT_BYTES) return false;
    this.#bytes.write(text, slot * SLOT_BYTES + offset);
    Atomics.store(this.#counters, Counter.lengths + slot, length);
    return true;
  }
}

/** Returns JSON fields such as `"length":3,"2":{…}`. They override earlier ones, because `JSON.parse` keeps the last of a name. */
function changedFields(earlier: readonly Fault[], faults: readonly Fault[]): string {
  let text = `"length":${faults.length}`;
  for (let i = 0; i < faults.length; i++) if (faults[i] !== earlier[i]) text += `,"${i}":${JSON.stringify(faults[i])}`;
  return text;
}

/** The reasons for which a worker is lost. */
export const LOSS_CODES = ['timeout', 'busy-goroutine', 'hang', 'process-exit', 'out-of-memory', 'poison'] as const;
export type LossCode = (typeof LOSS_CODES)[number];

/** Begins the message of a run that has exceeded its timeout. */
export const TIMED_OUT = 'did not end within';

/** Thrown when a task's worker dies or hangs. */
export class LostWorker extends Error {
  /** The number of schedules that the worker had started in the task. */
  readonly begun: number;
  /** The faults of the last one, if they are known. */
  readonly schedule: ScheduleJson | undefined;
  readonly code: LossCode;

  constructor(code: LossCode, why: string, begun: number, schedule?: ScheduleJson) {
    super(why);
    this.name = 'LostWorker';
    this.begun = begun;
    this.schedule = schedule;
    this.code = code;
  }

  /** Whether the run exceeded its timeout although its code still yielded, or would have been preempted. */
  get isSlow(): boolean {
    return this.code === 'timeout' || this.code === 'busy-goroutine';
  }

  /** Returns the loss for a goroutine that never yields. It is no finding, because Linux would run the others. */
  inGoroutine(place: string): LostWorker {
    const why = `${this.message}: a goroutine never blocks${place}`;
    return new LostWorker('busy-goroutine', why, this.begun, this.schedule);
  }

  /** Returns the same loss for a task in which the schedule has another position. */
  at(begun: number): LostWorker {
    return new LostWorker(this.code, this.message, begun, this.schedule);
  }
}

/**
 * Watches for a run that exceeds `timeout`, and then calls `giveUp` as soon as it is clear whether the run is slow or
 * its code never yields. Nothing times out under a debugger. Returns a function that stops the watchdog and
 * returns the timeout, if there was one.
 */
export function watch(
  pulse: Heartbeat,
  timeout: TimeoutSource,
  giveUp: (lost: LostWorker) => void,
): () => LostWorker | undefined {
  let last = { beats: 0, activity: 0, milestones: 0 };
  let idle = 0;
  let blocked = 0;
  let lost: LostWorker | undefined;
  // Count ticks instead of reading the clock, so that time during system sleep does not count.
  const timer = setInterval(() => {
    const { beats, activity, milestones } = pulse;
    const limit = timeout();
    const hasProgressed = beats !== last.beats || (milestones !== last.milestones && limit >= RESTARTABLE_MS);
    idle = hasProgressed || pulse.isPaused ? 0 : idle + LOOK_MS;
    blocked = idle > 0 && activity !== 0 && activity === last.activity ? blocked + LOOK_MS : 0;
    last = { beats, activity, milestones };
    if (beats > 0 && idle >= limit && !isDebugged())
      lost ??= new LostWorker(
        'timeout',
        `${TIMED_OUT} ${durationText(Math.round(limit) * 1_000)}`,
        pulse.begun,
        pulse.schedule,
      );
    if (lost === undefined) return;
    if (blocked >= Math.max(limit / 2, activity < 0 ? NEVER_YIELDS_MS : NEVER_RETURNS_MS))
      lost = new LostWorker('hang', lost.message, lost.begun, lost.schedule);
    else if (!pulse.halt(0) && activity !== 0) return;
    giveUp(lost);
  }, LOOK_MS);
  return () => {
    clearInterval(timer);
    return lost;
  };
}

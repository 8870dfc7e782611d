/**
 * The priority queue of pending events, ordered by (time, sequence number). Simultaneous events run in the order they
 * were scheduled.
 *
 * A short queue is a heap of the events that are due before a horizon, plus an unsorted list of the rest. A long queue
 * is a window of buckets (time-window.ts), and the heap then holds the events added to the open bucket. The order is
 * the same either way.
 *
 * Events scheduled for the current instant go into a FIFO ring instead. An event that was scheduled for this instant
 * before the clock reached it is in the heap or window, and has a smaller sequence number. Those events therefore run
 * first, and the ring follows.
 *
 * Invariants:
 * 1. The clock never goes back. No event is added for an earlier time, and `pop` takes the earliest.
 * 2. Sequence numbers only rise, so no two events compare as equal.
 * 3. A pending event has one slot, and one entry in the heap, the run, the ring or the window.
 * 4. A cancelled event frees its slot at once. Its entry can stay. `stale` counts such entries, except those in
 *    the window's buckets, which are dropped when their bucket opens.
 * 5. A handle names one event. It is not valid for a later event in the same slot.
 *
 * `add` asserts the first, and `assertInvariants` the third and the fourth.
 */
import { assert, AssertionError } from '../base/assert.ts';
import { ConfigError, SimulationError } from '../base/errors.ts';
import type { Micros } from '../base/time.ts';
import { NEVER } from '../base/time.ts';
import type { EventHandle } from './event-slots.ts';
import {
  A,
  AT,
  B,
  C,
  CAUSE,
  ELSEWHERE,
  EventSlots,
  HANDLE,
  INTS,
  KIND,
  MAX_SLOTS,
  NO_EVENT,
  NODE,
  PLACE,
  REALS,
  SEQUENCE,
  slotOf,
} from './event-slots.ts';
import { DueRun } from './due-run.ts';
import { InstantRing } from './instant-ring.ts';
import { TimeHeap } from './time-heap.ts';
import { TimeWindow } from './time-window.ts';

export type { EventHandle } from './event-slots.ts';
export { NO_EVENT } from './event-slots.ts';

export interface EventQueueOptions {
  /**
   * The initial number of slots, from 1 to 2^24. It doubles when all are in use.
   * @defaultValue `256`
   */
  initialCapacity?: number;
  /**
   * The maximum number of pending events, from 1 to 2^24 - 1. Exceeding it throws SimulationError.
   * @defaultValue 2^24 - 1
   */
  maxPending?: number;
}

/** The queue switches from the heap to the window above WIDE events, and back below NARROW. */
const WIDE = 4096;
const NARROW = 1024;
/** Below this many events, setting a new horizon costs about as much as compacting the heap. */
const SHORT = 128;

const HEAP = 0;
const RUN = 1;
const RING = 2;

const NONE = -1;

const within = (field: string, value: number, most: number): number => {
  if (Number.isInteger(value) && value >= 1 && value <= most) return value;
  throw new ConfigError(field, value, `an integer from 1 to ${most}`);
};

/**
 * Returns the same non-negative integer, in V8's small-integer form if it fits. A value read from a Float64Array is a
 * double, and every object field that ever receives one needs an additional allocation.
 */
const compact = (value: number): number => (value < 0x8000_0000 ? value | 0 : value);

export class EventQueue {
  /** Setting it ends the run after the current event, so that the scenario's duration is only an upper bound. */
  isClosed = false;
  /** The fields of the last popped event: its time in microseconds, and the values that were pushed with it. */
  at: Micros = 0;
  kind = 0;
  node = 0;
  a = 0;
  b = 0;
  c = 0;
  /** The popped event's sequence number: 1 for the first push, and so on. */
  sequence = 0;
  /** The value of `currentCause` when the popped event was pushed. */
  cause = 0;
  /** The time of the last popped event. */
  now: Micros = 0;
  /** The event being handled, which is stored with each push. By convention it is a sequence number, or 0 for none. */
  currentCause = 0;
  /** Holds the popped payload. It is replaced regularly, for the same reason as in `EventSlots.rejuvenate`. */
  private popped: { payload: unknown } = { payload: undefined };
  private popsUntilRejuvenation = 0;
  private readonly maxPending: number;
  private readonly slots: EventSlots;
  private readonly heap: TimeHeap;
  private readonly ring = new InstantRing();
  private readonly run: DueRun;
  private readonly window: TimeWindow;
  private lastSequence = 0;
  /** The number of entries of cancelled events in the heap, the run and the ring. */
  private stale = 0;
  /** The heap size above which all events are redistributed into a new window. */
  private heapLimit = WIDE;
  /** The structure in which `firstSlot` found the first event. */
  private source = RING;
  /** The cached slot of the first event, or NONE if the queue has changed since it was found. */
  private peeked = NONE;

  constructor(options: EventQueueOptions = {}) {
    this.maxPending = within('maxPending', options.maxPending ?? MAX_SLOTS - 1, MAX_SLOTS - 1);
    const capacity = within('initialCapacity', options.initialCapacity ?? 256, MAX_SLOTS);
    this.slots = new EventSlots(capacity);
    this.heap = new TimeHeap(this.slots, Math.min(capacity, 2 * WIDE));
    this.run = new DueRun(this.slots);
    this.window = new TimeWindow(this.slots);
  }

  /** The payload of the last popped event. */
  get payload(): unknown {
    return this.popped.payload;
  }

  /** The number of pending events, excluding cancelled ones. */
  get size(): number {
    return this.slots.size;
  }

  /**
   * Adds an event that is due at `at`. `kind` is 0 to 255. `node`, `a`, `b` and `c` are silently truncated to 32-bit
   * signed integers.
   * @throws AssertionError unless `at` is an integer from `now` to below 2^52.
   * @throws SimulationError (`queue-length`) if `maxPending` is exceeded.
   */
  push(at: Micros, kind: number, node: number, a: number, b: number, c: number, payload: unknown): EventHandle {
    const slot = this.add(at, kind, node, a, b, c, payload);
    return this.slots.reals[slot * REALS + HANDLE] as number;
  }

  /** Like `push`, for an event that is never cancelled. It returns the slot, which unlike a handle needs no allocation. */
  add(at: Micros, kind: number, node: number, a: number, b: number, c: number, payload: unknown): number {
    if (!(at >= this.now && at < NEVER) || Math.floor(at) !== at) this.refuseTime(at);
    if (this.slots.size >= this.maxPending) this.refuseLength();
    this.peeked = NONE;
    const sequence = ++this.lastSequence;
    const slot = this.slots.take(at, sequence, this.currentCause, kind, payload);
    const ints = this.slots.ints;
    const i = slot * INTS;
    ints[i + NODE] = node;
    ints[i + A] = a;
    ints[i + B] = b;
    ints[i + C] = c;
    if (at === this.now) this.ring.push(this.slots.reals[slot * REALS + HANDLE] as number);
    else if (!this.window.add(at, sequence, slot)) {
      this.heap.push(at, sequence, slot);
      if (this.heap.size > this.heapLimit) this.redistribute();
    }
    return slot;
  }

  /**
   * Reschedules a pending event with a new time and payload. It is equivalent to `cancel` followed by `push`, but
   * faster when the event can be updated in place.
   */
  rearm(handle: EventHandle, at: Micros, payload: unknown): EventHandle {
    if (!this.slots.holds(handle)) throw new AssertionError(`event ${handle} is not pending: it cannot be rearmed`);
    const slot = slotOf(handle);
    if (at <= this.now || !(at < NEVER) || Math.floor(at) !== at || !this.window.staysFar(slot, at)) {
      const { ints } = this.slots;
      const i = slot * INTS;
      const kind = (ints[i + KIND] as number) & 255;
      const node = ints[i + NODE] as number;
      const a = ints[i + A] as number;
      const b = ints[i + B] as number;
      const c = ints[i + C] as number;
      this.cancel(handle);
      return this.push(at, kind, node, a, b, c, payload);
    }
    const sequence = ++this.lastSequence;
    this.window.moveFar(slot, at, sequence);
    return this.slots.renew(slot, at, sequence, this.currentCause, payload);
  }

  /** Cancels a pending event and releases its payload. Returns false if it has already fired or been cancelled. */
  cancel(handle: EventHandle): boolean {
    if (!this.slots.holds(handle)) return false;
    this.peeked = NONE;
    const slot = slotOf(handle);
    const elsewhere = this.slots.ints[slot * INTS + PLACE] === ELSEWHERE;
    if (!elsewhere) this.window.remove(slot);
    this.slots.release(slot);
    if (elsewhere) this.boundStale();
    return true;
  }

  /** Advances the clock to `at` if that is later. No event may be due before it. */
  advanceTo(at: Micros): void {
    if (at > this.now) this.now = compact(at);
  }

  /** Returns true if the event has neither fired nor been cancelled. */
  isPending(handle: EventHandle): boolean {
    return this.slots.holds(handle);
  }

  /**
   * Returns the due time of an event.
   * @throws AssertionError if it is not pending.
   */
  timeOf(handle: EventHandle): Micros {
    if (!this.slots.holds(handle)) throw new AssertionError(`event ${handle} is not pending: it has no time`);
    return this.slots.reals[slotOf(handle) * REALS + AT] as number;
  }

  /** Returns the due time of the first pending event, or NEVER (2^52) if there is none. */
  peekTime(): Micros {
    const slot = this.peeked >= 0 ? this.peeked : this.firstSlot();
    this.peeked = slot;
    return slot < 0 ? NEVER : (this.slots.reals[slot * REALS + AT] as number);
  }

  /** Returns the sequence number of the first pending event, after `peekTime` has found one. */
  peekSequence(): number {
    return this.slots.reals[this.peeked * REALS + SEQUENCE] as number;
  }

  /** The sequence number of the last pushed event. */
  get pushes(): number {
    return this.lastSequence;
  }

  /** Removes the first event and copies it into the public fields. Returns false if the queue is empty. */
  pop(): boolean {
    const popped = this.popUntil(NEVER);
    if (!popped) this.popped.payload = undefined;
    return popped;
  }

  /** Like `pop`, but does nothing and returns false if the first event is due after `until`. */
  popUntil(until: Micros): boolean {
    const { heap } = this;
    heap.settle();
    let slot: number;
    // The common case of a short queue. Keeping the others out of line saves recompiling this when one first occurs.
    if (heap.size > 0 && this.stale + this.ring.size + this.run.left === 0 && heap.firstTime() <= until) {
      slot = heap.firstSlot();
      heap.removeFirst();
    } else slot = this.removeFirstUntil(until);
    if (slot < 0) return false;
    this.peeked = NONE;
    const { reals, ints } = this.slots;
    const r = slot * REALS;
    this.at = this.now = compact(reals[r + AT] as number);
    this.sequence = compact(reals[r + SEQUENCE] as number);
    this.cause = compact(reals[r + CAUSE] as number);
    const i = slot * INTS;
    this.kind = (ints[i + KIND] as number) & 255;
    this.node = ints[i + NODE] as number;
    this.a = ints[i + A] as number;
    this.b = ints[i + B] as number;
    this.c = ints[i + C] as number;
    if (--this.popsUntilRejuvenation < 0) this.rejuvenate();
    this.popped.payload = this.slots.payloadOf(slot);
    this.slots.release(slot);
    return true;
  }

  /** Removes the first event's entry and returns its slot, or NONE if no event is due by `until`. */
  private removeFirstUntil(until: Micros): number {
    const slot = this.peeked >= 0 ? this.peeked : this.firstSlot();
    this.peeked = slot;
    if (slot < 0 || (this.slots.reals[slot * REALS + AT] as number) > until) return NONE;
    if (this.source === RUN) this.run.removeFirst();
    else if (this.source === HEAP) this.heap.removeFirst();
    else this.ring.removeFirst();
    return slot;
  }

  private rejuvenate(): void {
    this.popped = { payload: undefined };
    this.popsUntilRejuvenation = this.slots.rejuvenate();
  }

  /**
   * Returns the sequence number of an event.
   * @throws AssertionError if it is not pending.
   */
  sequenceOf(handle: EventHandle): number {
    if (!this.slots.holds(handle))
      throw new AssertionError(`event ${handle} is not pending: it has no sequence number`);
    return this.slots.reals[slotOf(handle) * REALS + SEQUENCE] as number;
  }

  /**
   * Removes a specific event regardless of its due time, copies it into the public fields, and advances the clock to
   * `at` (at least `now`). Directed runs use this. Do not call `pop` while an event that was due before `now` is still
   * pending.
   */
  take(handle: EventHandle, at: Micros): void {
    if (!this.slots.holds(handle)) throw new AssertionError(`event ${handle} is not pending: it cannot be taken`);
    if (!(at >= this.now)) this.refuseTime(at);
    const { reals, ints } = this.slots;
    const slot = slotOf(handle);
    this.at = this.now = compact(at);
    this.sequence = reals[slot * REALS + SEQUENCE] as number;
    this.cause = reals[slot * REALS + CAUSE] as number;
    const i = slot * INTS;
    this.kind = (ints[i + KIND] as number) & 255;
    this.node = ints[i + NODE] as number;
    this.a = ints[i + A] as number;
    this.b = ints[i + B] as number;
    this.c = ints[i + C] as number;
    this.popped.payload = this.slots.payloadOf(slot);
    this.cancel(handle);
  }

  /** Visits the pending events in slot order, which is not time order. The visited event may be cancelled. */
  forEachPending(
    visit: (
      handle: EventHandle,
      at: Micros,
      kind: number,
      node: number,
      a: number,
      b: number,
      c: number,
      payload: unknown,
    ) => void,
  ): void {
    const slots = this.slots;
    for (let slot = 0; slot < slots.used; slot++) {
      const handle = slots.reals[slot * REALS + HANDLE] as number;
      if (handle <= NO_EVENT) continue;
      const ints = slots.ints;
      const i = slot * INTS;
      visit(
        handle,
        slots.reals[slot * REALS + AT] as number,
        (ints[i + KIND] as number) & 255,
        ints[i + NODE] as number,
        ints[i + A] as number,
        ints[i + B] as number,
        ints[i + C] as number,
        slots.payloadOf(slot),
      );
    }
  }

  /** This takes constant time. */
  assertInvariants(): void {
    const { heap, run, ring, window } = this;
    const least = heap.size + run.left + ring.size + window.farSize;
    const most = least - window.farSize + window.size;
    const count = this.slots.size + this.stale;
    assert(count >= least && count <= most, `the queue has ${least} to ${most} entries for ${count} events`);
  }

  /** Cancels every pending event. The clock and the sequence numbers are unchanged. */
  clear(): void {
    for (let slot = 0; slot < this.slots.used; slot++) {
      if ((this.slots.reals[slot * REALS + HANDLE] as number) > NO_EVENT) this.slots.release(slot);
    }
    this.heap.clear();
    this.run.clear();
    this.window.clear();
    this.ring.clear();
    this.stale = 0;
    this.peeked = NONE;
    this.heapLimit = WIDE;
    this.popped.payload = undefined;
  }

  /** Returns the slot of the first pending event, or -1, and sets `source`. Drops any stale entries in front of it. */
  private firstSlot(): number {
    const { heap, run, ring } = this;
    heap.settle();
    if (this.stale > 0) this.dropStale();
    while (run.left === 0 && heap.size === 0 && this.window.size > 0) this.openBucket();
    // In a tie the run's entry is older: the heap holds either events added after the bucket was opened, or the whole
    // bucket.
    let at = NEVER;
    this.source = RING;
    if (run.left > 0) {
      at = run.firstTime();
      this.source = RUN;
    }
    if (heap.size > 0 && heap.firstTime() < at) {
      at = heap.firstTime();
      this.source = HEAP;
    }
    if (ring.size > 0 && at > this.now) {
      const slot = this.firstOfRing();
      if (slot >= 0) {
        this.source = RING;
        return slot;
      }
    }
    if (this.source === RUN) return run.firstSlot();
    return this.source === HEAP ? heap.firstSlot() : -1;
  }

  private dropStale(): void {
    const { heap, run } = this;
    while (run.left > 0 && !run.firstIsLive()) {
      run.removeFirst();
      this.stale--;
    }
    while (heap.size > 0 && !heap.firstIsLive()) {
      heap.removeFirst();
      heap.settle();
      this.stale--;
    }
  }

  private firstOfRing(): number {
    while (this.ring.size > 0) {
      const handle = this.ring.first();
      if (this.slots.holds(handle)) return slotOf(handle);
      this.ring.removeFirst();
      this.stale--;
    }
    return -1;
  }

  /**
   * Moves the window's next bucket into the run, or into the heap if it is too large and unordered for insertion sort.
   */
  private openBucket(): void {
    const { window } = this;
    if (window.farSize === window.size) {
      if (window.size < NARROW) {
        this.narrow();
        return;
      }
      window.lay();
      this.heapLimit = Math.max(WIDE, this.slots.size >> 1);
    }
    const { run, heap } = this;
    window.open(run);
    if (run.sort()) return;
    const { reals } = this.slots;
    const count = run.left;
    for (let i = 0; i < count; i++) {
      const slot = run.slotAt(i);
      heap.push(reals[slot * REALS + AT] as number, reals[slot * REALS + SEQUENCE] as number, slot);
    }
    run.clear();
    this.heapLimit = Math.max(this.heapLimit, 2 * count);
  }

  /** Switches back from the window to the heap. */
  private narrow(): void {
    this.window.drain(this.now, this.lastSequence, (at, sequence, slot) => this.heap.push(at, sequence, slot));
    this.heapLimit = WIDE;
  }

  /**
   * Redistributes all events into a new window, or around a new horizon if there are few. This takes linear time, but
   * happens at most once per linear number of pushes, so the amortised cost is constant.
   */
  private redistribute(): void {
    const { heap, run, window, slots } = this;
    heap.compact();
    window.gather();
    for (let i = 0; i < heap.size; i++) window.spill(heap.slotAt(i));
    for (; run.left > 0; run.removeFirst()) if (run.firstIsLive()) window.spill(run.firstSlot());
    heap.clear();
    this.compactRing();
    if (window.size < WIDE / 2) this.narrow();
    else {
      window.lay();
      this.heapLimit = Math.max(WIDE, slots.size >> 1);
    }
  }

  /**
   * Compacts the queue so that at most half of its entries are stale. In a very short queue, many stale entries mean that
   * the horizon was set while the system was idle and now includes timeouts, so it is set again.
   */
  private boundStale(): void {
    if (++this.stale <= 64 + ((this.heap.size + this.ring.size) >> 1) + this.run.left) return;
    if (this.slots.size < SHORT) this.redistribute();
    else {
      this.heap.compact();
      this.compactRing();
    }
  }

  private compactRing(): void {
    this.ring.keep((handle) => this.slots.holds(handle));
    this.stale = this.run.staleCount();
  }

  private refuseTime(at: Micros): never {
    throw new AssertionError(
      `event time ${at}: expected an integer number of microseconds from now (${this.now}) to below 2^52`,
    );
  }

  private refuseLength(): never {
    throw new SimulationError('queue-length', `more than ${this.maxPending} events pending at ${this.now} µs`);
  }
}

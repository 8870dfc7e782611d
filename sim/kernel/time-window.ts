/**
 * Holds the events that are not due soon: an unsorted *far list* and, if there are many events, a window of buckets in
 * front of it. Each bucket covers a short time span. Adding an event is a multiplication and an append, and a bucket is
 * sorted only when the clock reaches it. With few events there is no window: the heap holds events up to the *horizon*,
 * and the rest stay in the far list. Timeouts, which are mostly cancelled, therefore never make the heap deeper.
 *
 * An event's slot is accessed only when it is added and when its bucket opens, because in a long queue each access is a
 * cache miss. The far list and the window therefore keep their own copies of time, sequence number and slot. A window
 * is built by a counting sort of the earliest far events into one array. Events added to a bucket later are linked
 * through their slots. Far entries never move, so removal takes constant time, and the next added event fills the hole.
 *
 * A window's span comes from a sample of the due times. It extends to their median, or to their 1/8 quantile if that
 * range is much denser than the rest (delays of 1 µs mixed with delays of an hour). If a misleading sample leaves
 * nearly all events behind, the next window covers everything. A far event is thus examined a bounded number of times
 * on average.
 *
 * An event's bucket is always computed as (time - origin) × scale. That is monotonic in time despite rounding, which a
 * comparison with rounded bucket boundaries would not be.
 *
 * Based on the lazy and ladder queues: R. Rönngren, R. Ayani, "A comparative study of parallel and sequential priority
 * queue algorithms", ACM TOMACS 7(2), 1997; W. T. Tang, R. Goh, I. Thng, "Ladder queue", ACM TOMACS 15(3), 2005.
 */
import { NEVER, type Micros } from '../base/time.ts';
import type { DueRun } from './due-run.ts';
import type { EventSlots } from './event-slots.ts';
import { AT, ELSEWHERE, INTS, NEXT, PLACE, PREVIOUS, REALS, SEQUENCE } from './event-slots.ts';
import { FarList } from './far-list.ts';

/** The target number of far events per bucket in a new window. A few more are added before the bucket opens. */
const PER_BUCKET = 2;
const FEWEST_BUCKETS = 64;
/**
 * The PLACE of an event in the linked list of bucket b is FIRST_BUCKET - b. A PLACE of 0 or more is, or was, an index
 * in the far list.
 */
const FIRST_BUCKET = ELSEWHERE - 1;
const NONE = -1;
/** The distance to the horizon, as a multiple of the distance to the events that are due soon. */
const INITIAL_CAPACITY = 8;

export class TimeWindow {
  /** The number of entries in unopened buckets, including cancelled events. */
  private inBuckets = 0;
  private readonly far: FarList;
  /** Bucket b occupies the array indices from starts[b] to starts[b + 1]. */
  private starts = new Int32Array(0);
  private times = new Float64Array(0);
  private sequences = new Float64Array(0);
  private slots = new Int32Array(0);
  /** The head of each bucket's linked list, newest first. */
  private heads = new Int32Array(0);
  /** The bucket number of each far entry, used while a window is built. */
  private numbers = new Int32Array(0);
  private buckets = 1;
  private origin: Micros = 0;
  /** The number of buckets per microsecond. */
  private scale = 1;
  /** The number of the first bucket that is not open yet. */
  private closed = 1;
  private coverAll = false;
  private capacity = INITIAL_CAPACITY;
  private pushedBefore = 0;
  private chain = new Int32Array(64);
  private readonly events: EventSlots;

  constructor(events: EventSlots) {
    this.events = events;
    this.far = new FarList(events);
  }

  /** The number of entries in the far list and the buckets. */
  get size(): number {
    return this.far.size + this.inBuckets;
  }

  /** The number of events in the far list. */
  get farSize(): number {
    return this.far.size;
  }

  /** Adds an event. Returns false, without adding it, if it is due in the open bucket or before the horizon. */
  add(at: Micros, sequence: number, slot: number): boolean {
    const number = (at - this.origin) * this.scale;
    if (number < this.closed) return false;
    if (number < this.buckets) this.link(number | 0, slot);
    else this.far.add(at, sequence, slot);
    return true;
  }

  /** Returns true if the event is in the far list and would stay there with the due time `at`. */
  staysFar(slot: number, at: Micros): boolean {
    return (at - this.origin) * this.scale >= this.buckets && this.far.holds(slot);
  }

  /** Changes the time of a far event. Requires `staysFar`. */
  moveFar(slot: number, at: Micros, sequence: number): void {
    this.far.move(slot, at, sequence);
  }

  /** Removes an event whose PLACE is not ELSEWHERE. Call it before the slot is released. */
  remove(slot: number): void {
    const { ints } = this.events;
    const place = ints[slot * INTS + PLACE] as number;
    if (place > ELSEWHERE) {
      // Otherwise the event is in the bucket array, and its entry is dropped when the bucket opens.
      if (this.far.holds(slot)) this.far.remove(slot);
      return;
    }
    this.inBuckets--;
    const next = ints[slot * INTS + NEXT] as number;
    const previous = ints[slot * INTS + PREVIOUS] as number;
    if (previous === NONE) this.heads[FIRST_BUCKET - place] = next;
    else ints[previous * INTS + NEXT] = next;
    if (next !== NONE) ints[next * INTS + PREVIOUS] = previous;
  }

  /** Adds an event to the far list regardless of its time, so that `lay` can rebuild the window. */
  spill(slot: number): void {
    const { reals } = this.events;
    this.far.add(reals[slot * REALS + AT] as number, reals[slot * REALS + SEQUENCE] as number, slot);
  }

  /** Moves all buckets back to the far list. */
  gather(): void {
    for (; this.closed < this.buckets; this.closed++) {
      const b = this.closed;
      for (let i = this.starts[b] as number; i < (this.starts[b + 1] as number); i++) {
        if (this.isLive(i)) this.spill(this.slots[i] as number);
      }
      for (let slot = this.heads[b] as number; slot !== NONE;) {
        const next = this.events.ints[slot * INTS + NEXT] as number;
        this.spill(slot);
        slot = next;
      }
      this.heads[b] = NONE;
    }
    this.inBuckets = 0;
  }

  /**
   * Sets a new horizon and removes all events before it from the far list. All buckets must be empty. The horizon
   * covers the events that are due soon, with a margin so that this is rarely needed, but not those eight times further
   * away. `pushed` is the total number of events pushed so far.
   */
  drain(now: Micros, pushed: number, take: (at: Micros, sequence: number, slot: number) => void): void {
    // Scanning the list must be amortised over at least as many pushes. If it was not, move the next horizon further
    // out.
    this.capacity = pushed - this.pushedBefore < this.far.end ? Math.min(4 * this.capacity, 2 ** 30) : INITIAL_CAPACITY;
    this.pushedBefore = pushed;
    this.origin = Math.min(NEVER, now + this.capacity * this.far.reach(now));
    this.scale = 1;
    this.buckets = 1;
    this.closed = 1;
    this.coverAll = false;
    this.far.drain(this.origin, take);
  }

  /** Removes all events and releases the far list's memory. */
  clear(): void {
    this.heads.fill(NONE);
    this.far.clear();
    this.inBuckets = 0;
    this.drain(0, 0, () => {});
  }

  /** Builds a new window from the earliest far events. All buckets must be empty, and the far list must not be. */
  lay(): void {
    const { far } = this;
    const count = far.size;
    far.compact();
    const first = far.first();
    const { eighth, half } = far.sample();
    // With uniform density, `half` would be four times as far away as `eighth`.
    let span = half - first;
    let share = count / 2;
    if (span + 1 > 16 * (eighth - first + 1)) {
      span = eighth - first;
      share = count / 8;
    }
    if (this.coverAll) {
      span = far.last() - first + 1;
      share = count;
    }
    this.buckets = Math.max(FEWEST_BUCKETS, Math.ceil(share / PER_BUCKET));
    this.origin = first;
    this.scale = 1 / Math.max(1, span / this.buckets);
    this.closed = 0;
    this.ensureCapacity();
    this.distribute();
    this.coverAll = (count - far.size) * 16 < count;
  }

  /** Opens the next non-empty bucket and moves its events into `run`, in insertion order. */
  open(run: DueRun): void {
    const { heads, starts, events } = this;
    let b = this.closed;
    while ((heads[b] as number) === NONE && starts[b] === starts[b + 1]) b++;
    this.closed = b + 1;
    const end = starts[b + 1] as number;
    for (let i = starts[b] as number; i < end; i++) {
      this.inBuckets--;
      if (!this.isLive(i)) continue;
      const slot = this.slots[i] as number;
      events.ints[slot * INTS + PLACE] = ELSEWHERE;
      run.add(this.times[i] as number, this.sequences[i] as number, slot);
    }
    if ((heads[b] as number) !== NONE) this.openChain(b, run);
  }

  private openChain(b: number, run: DueRun): void {
    const { ints, reals } = this.events;
    let count = 0;
    for (let slot = this.heads[b] as number; slot !== NONE; slot = ints[slot * INTS + NEXT] as number) {
      if (count === this.chain.length) this.growChain();
      this.chain[count++] = slot;
    }
    this.heads[b] = NONE;
    this.inBuckets -= count;
    while (count > 0) {
      const slot = this.chain[--count] as number;
      ints[slot * INTS + PLACE] = ELSEWHERE;
      run.add(reals[slot * REALS + AT] as number, reals[slot * REALS + SEQUENCE] as number, slot);
    }
  }

  /** Returns true if the event of an entry in the bucket array is still pending. */
  private isLive(entry: number): boolean {
    return this.events.reals[(this.slots[entry] as number) * REALS + SEQUENCE] === this.sequences[entry];
  }

  /**
   * Distributes far events into buckets by counting sort: count per bucket, compute the offsets, then place each event.
   */
  private distribute(): void {
    const { far, numbers, starts, origin, scale, buckets } = this;
    const { end, times, slots, sequences } = far;
    starts.fill(0, 0, buckets + 2);
    for (let i = 0; i < end; i++) {
      // Holes and events that stay in the far list are counted in one extra bucket.
      const number =
        (slots[i] as number) < 0 ? buckets : Math.min(buckets, ((times[i] as number) - origin) * scale) | 0;
      numbers[i] = number;
      starts[number] = (starts[number] as number) + 1;
    }
    for (let b = 1; b <= buckets; b++) starts[b] = (starts[b] as number) + (starts[b - 1] as number);
    for (let i = end - 1; i >= 0; i--) {
      const number = numbers[i] as number;
      if (number === buckets) continue;
      const entry = (starts[number] as number) - 1;
      starts[number] = entry;
      this.times[entry] = times[i] as number;
      this.sequences[entry] = sequences[i] as number;
      this.slots[entry] = slots[i] as number;
      far.leave(i);
      this.inBuckets++;
    }
    starts[buckets] = this.inBuckets;
  }

  private ensureCapacity(): void {
    const { end } = this.far;
    if (this.heads.length < this.buckets + 2) {
      this.heads = new Int32Array(2 * this.buckets + 2).fill(NONE);
      this.starts = new Int32Array(2 * this.buckets + 2);
    }
    if (this.numbers.length >= end) return;
    const capacity = Math.max(1_024, 2 * end);
    this.numbers = new Int32Array(capacity);
    this.times = new Float64Array(capacity);
    this.sequences = new Float64Array(capacity);
    this.slots = new Int32Array(capacity);
  }

  private link(b: number, slot: number): void {
    const { ints } = this.events;
    const head = this.heads[b] as number;
    const i = slot * INTS;
    ints[i + PLACE] = FIRST_BUCKET - b;
    ints[i + NEXT] = head;
    ints[i + PREVIOUS] = NONE;
    if (head !== NONE) ints[head * INTS + PREVIOUS] = slot;
    this.heads[b] = slot;
    this.inBuckets++;
  }

  private growChain(): void {
    const chain = new Int32Array(this.chain.length * 2);
    chain.set(this.chain);
    this.chain = chain;
  }
}

/**
 * An unsorted list of events with their times. An entry never moves until it is removed, and its index is stored in the
 * event's slot. Holes form a free list, most recent first.
 */
import type { Micros } from '../base/time.ts';
import type { EventSlots } from './event-slots.ts';
import { ELSEWHERE, INTS, PLACE } from './event-slots.ts';

const SAMPLES = 64;
const NONE = -1;

export class FarList {
  /** The number of events in the list. */
  size = 0;
  /** All entries and holes are below this index. */
  end = 0;
  times = new Float64Array(0);
  sequences = new Float64Array(0);
  /** The slot of each entry. A negative value is a hole, encoded as NONE - 1 - (index of the next hole). */
  slots = new Int32Array(0);
  private hole = NONE;
  private readonly events: EventSlots;

  constructor(events: EventSlots) {
    this.events = events;
  }

  add(at: Micros, sequence: number, slot: number): void {
    let index = this.hole;
    if (index === NONE) index = this.end === this.slots.length ? this.grow() : this.end++;
    else this.hole = NONE - 1 - (this.slots[index] as number);
    this.times[index] = at;
    this.sequences[index] = sequence;
    this.slots[index] = slot;
    this.size++;
    this.events.ints[slot * INTS + PLACE] = index;
  }

  /** Returns true if the event is still in this list, and has not been moved to a window. */
  holds(slot: number): boolean {
    const place = this.events.ints[slot * INTS + PLACE] as number;
    return place >= 0 && this.slots[place] === slot;
  }

  /** Changes an event's time. */
  move(slot: number, at: Micros, sequence: number): void {
    const index = this.events.ints[slot * INTS + PLACE] as number;
    this.times[index] = at;
    this.sequences[index] = sequence;
  }

  remove(slot: number): void {
    this.leave(this.events.ints[slot * INTS + PLACE] as number);
  }

  /** Replaces the entry at `index` with a hole. */
  leave(index: number): void {
    this.slots[index] = NONE - 1 - this.hole;
    this.hole = index;
    this.size--;
  }

  /** Returns the earliest time, or Infinity if the list is empty. */
  first(): Micros {
    let first = Infinity;
    for (let i = 0; i < this.end; i++) {
      if ((this.slots[i] as number) >= 0 && (this.times[i] as number) < first) first = this.times[i] as number;
    }
    return first;
  }

  /** Returns the latest time, or 0 if the list is empty. */
  last(): Micros {
    let last = 0;
    for (let i = 0; i < this.end; i++) {
      if ((this.slots[i] as number) >= 0 && (this.times[i] as number) > last) last = this.times[i] as number;
    }
    return last;
  }

  /** Estimates the 1/8 quantile and the median of the times. The list must not be empty. */
  sample(): { readonly eighth: Micros; readonly half: Micros } {
    const sample = new Float64Array(SAMPLES);
    const step = this.end / SAMPLES;
    for (let i = 0; i < SAMPLES; i++) {
      let index = Math.floor(i * step);
      while ((this.slots[index] as number) < 0) index = index + 1 === this.end ? 0 : index + 1;
      sample[i] = this.times[index] as number;
    }
    sample.sort((x, y) => x - y);
    return { eighth: sample[SAMPLES / 8] as number, half: sample[SAMPLES / 2] as number };
  }

  /** Removes the holes if they outnumber the events. */
  compact(): void {
    if (this.end <= 2 * this.size) return;
    let kept = 0;
    for (let i = 0; i < this.end; i++) {
      const slot = this.slots[i] as number;
      if (slot < 0) continue;
      this.times[kept] = this.times[i] as number;
      this.sequences[kept] = this.sequences[i] as number;
      this.slots[kept] = slot;
      this.events.ints[slot * INTS + PLACE] = kept++;
    }
    this.end = kept;
    this.hole = NONE;
  }

  /**
   * Returns how far the events extend beyond `now` before the first gap, where a gap is three consecutive powers of two
   * without an event. The result overestimates by at most a factor of two. It is 0 if the list is empty.
   */
  reach(now: Micros): Micros {
    let present = 0;
    let furthest = 0;
    for (let i = 0; i < this.end; i++) {
      if ((this.slots[i] as number) < 0) continue;
      const ahead = (this.times[i] as number) - now;
      if (ahead > furthest) furthest = ahead;
      // All distances of about half an hour or more share the last power.
      present |= 1 << (31 - Math.clz32(Math.min(ahead, 0x7fff_ffff) | 1));
    }
    if (present === 0) return 0;
    const lowest = 31 - Math.clz32(present & -present);
    const above = (present >>> lowest) | 0;
    // Bit k is set if the powers k + 1 to k + 3 have no event.
    const gaps = above & ~((above >>> 1) | (above >>> 2) | (above >>> 3));
    const highest = lowest + 31 - Math.clz32(gaps & -gaps);
    return highest === 30 ? furthest : Math.min(furthest, (1 << highest) * 2);
  }

  /** Removes every event that is due at or before `until`, and passes it to `take`. */
  drain(until: Micros, take: (at: Micros, sequence: number, slot: number) => void): void {
    const { end, slots, times, sequences } = this;
    const { ints } = this.events;
    for (let i = 0; i < end; i++) {
      const slot = slots[i] as number;
      if (slot < 0 || (times[i] as number) > until) continue;
      ints[slot * INTS + PLACE] = ELSEWHERE;
      this.leave(i);
      take(times[i] as number, sequences[i] as number, slot);
    }
    if (this.size === 0) {
      this.end = 0;
      this.hole = NONE;
    } else this.compact();
  }

  /** Removes all entries and releases the memory. */
  clear(): void {
    this.size = this.end = 0;
    this.hole = NONE;
    this.times = new Float64Array(0);
    this.sequences = new Float64Array(0);
    this.slots = new Int32Array(0);
  }

  /** Grows the arrays and returns the first new index. */
  private grow(): number {
    const capacity = Math.max(64, this.slots.length * 2);
    const times = new Float64Array(capacity);
    const sequences = new Float64Array(capacity);
    const slots = new Int32Array(capacity);
    times.set(this.times);
    sequences.set(this.sequences);
    slots.set(this.slots);
    this.times = times;
    this.sequences = sequences;
    this.slots = slots;
    return this.end++;
  }
}

/**
 * A binary min-heap of slots, ordered by (time, sequence number) and stored in typed arrays.
 *
 * Removal leaves a hole at the root. The hole moves down past all entries that are not later than the entry that will
 * fill it, and that entry is then sifted up to settle ties. The smaller child is chosen arithmetically, because a branch
 * would be mispredicted half of the time. Each entry stores its sequence number. That breaks ties, and shows that the
 * entry is stale once its slot is released or reused.
 */
import type { Micros } from '../base/time.ts';
import type { EventSlots } from './event-slots.ts';
import { REALS, SEQUENCE } from './event-slots.ts';

export class TimeHeap {
  /** The number of entries, including stale ones. */
  size = 0;
  /**
   * True if the root has been removed and not yet refilled. Handling an event usually pushes another, which can then
   * enter at the root, so that one pass serves both the removal and the insertion.
   */
  private vacant = false;
  /** The time and sequence number of each entry, interleaved. */
  private keys: Float64Array;
  private slots: Int32Array;
  private readonly events: EventSlots;

  constructor(events: EventSlots, capacity: number) {
    this.events = events;
    this.keys = new Float64Array(capacity * 2);
    this.slots = new Int32Array(capacity);
  }

  push(at: Micros, sequence: number, slot: number): void {
    const last = this.size++;
    if (last === this.slots.length) this.grow();
    const hole = this.vacant ? this.sink(last + 1, at) : last;
    this.vacant = false;
    this.lift(hole, at, sequence, slot);
  }

  /** Refills a vacant root. Call it before `firstTime`, `firstSlot` and `firstIsLive`. */
  settle(): void {
    if (!this.vacant) return;
    this.vacant = false;
    const size = this.size;
    if (size === 0) return;
    const at = this.keys[size * 2] as number;
    this.lift(this.sink(size, at), at, this.keys[size * 2 + 1] as number, this.slots[size] as number);
  }

  /** Returns the time of the first entry. The heap must be settled and not empty. */
  firstTime(): Micros {
    return this.keys[0] as number;
  }

  firstSlot(): number {
    return this.slots[0] as number;
  }

  /** Returns true if the first entry's event is still pending. */
  firstIsLive(): boolean {
    return this.events.reals[(this.slots[0] as number) * REALS + SEQUENCE] === this.keys[1];
  }

  /** Removes the first entry. The heap must be settled and not empty. */
  removeFirst(): void {
    this.size--;
    this.vacant = true;
  }

  /** Drops the stale entries and rebuilds the heap. */
  compact(): void {
    this.settle();
    const { keys, slots } = this;
    const reals = this.events.reals;
    let kept = 0;
    for (let i = 0; i < this.size; i++) {
      const slot = slots[i] as number;
      const sequence = keys[i * 2 + 1] as number;
      if (reals[slot * REALS + SEQUENCE] !== sequence) continue;
      const at = keys[i * 2] as number;
      // Entries 0 … kept - 1 already form a heap, and index `kept` has already been read.
      this.lift(kept++, at, sequence, slot);
    }
    this.size = kept;
  }

  /** Returns the slot of entry `index`, from 0 to `size` - 1, in heap order. */
  slotAt(index: number): number {
    return this.slots[index] as number;
  }

  clear(): void {
    this.size = 0;
    this.vacant = false;
  }

  /**
   * Moves the hole at the root of a heap of `size` entries down, until it is a leaf or its children are later than
   * `at`. Returns its new index.
   */
  private sink(size: number, at: Micros): number {
    const { keys, slots } = this;
    let hole = 0;
    let child = 1;
    while (child + 1 < size) {
      const k = child * 2;
      const left = keys[k] as number;
      const right = keys[k + 2] as number;
      // Ties are either rare or come in streaks, so this branch is predicted well.
      if (right === left) child += Number((keys[k + 3] as number) < (keys[k + 1] as number));
      else child += Number(right < left);
      const below = keys[child * 2] as number;
      if (below > at) return hole;
      keys[hole * 2] = below;
      keys[hole * 2 + 1] = keys[child * 2 + 1] as number;
      slots[hole] = slots[child] as number;
      hole = child;
      child = 2 * hole + 1;
    }
    if (child < size) {
      keys[hole * 2] = keys[child * 2] as number;
      keys[hole * 2 + 1] = keys[child * 2 + 1] as number;
      slots[hole] = slots[child] as number;
      hole = child;
    }
    return hole;
  }

  /** Inserts an entry at `hole` and sifts it up. */
  private lift(hole: number, at: Micros, sequence: number, slot: number): void {
    const { keys, slots } = this;
    while (hole > 0) {
      const parent = (hole - 1) >> 1;
      const above = keys[parent * 2] as number;
      if (above < at || (above === at && (keys[parent * 2 + 1] as number) < sequence)) break;
      keys[hole * 2] = above;
      keys[hole * 2 + 1] = keys[parent * 2 + 1] as number;
      slots[hole] = slots[parent] as number;
      hole = parent;
    }
    keys[hole * 2] = at;
    keys[hole * 2 + 1] = sequence;
    slots[hole] = slot;
  }

  private grow(): void {
    const keys = new Float64Array(this.keys.length * 2);
    const slots = new Int32Array(this.slots.length * 2);
    keys.set(this.keys);
    slots.set(this.slots);
    this.keys = keys;
    this.slots = slots;
  }
}

/**
 * Storage for pending events. Each is a 64-byte record in one buffer, so an event occupies one cache line. Freed slots
 * go on a free list and are reused first. The buffer doubles when it is full.
 *
 * A slot's handle is generation × 2^24 + slot. Freeing a slot increments its generation, so an old handle is recognised
 * as stale until the slot has been reused 2^29 times.
 */
import type { Micros } from '../base/time.ts';

/** An event handle: generation × 2^24 + slot, so at most 2^24 pending events. 0 is never a handle. */
export type EventHandle = number;
export const NO_EVENT: EventHandle = 0;

/** The maximum number of slots that a handle can address. */
export const MAX_SLOTS = 2 ** 24;
const SLOT_MASK = MAX_SLOTS - 1;
const LAST_HANDLE = 2 ** 53 - MAX_SLOTS;

/** A record is 8 doubles wide: 4 doubles, then 8 integers. */
export const REALS = 8;
export const AT = 0;
export const HANDLE = 1;
export const SEQUENCE = 2;
export const CAUSE = 3;

/** The same record viewed as 16 integers. These offsets are its last 8. */
export const INTS = 16;
export const NODE = 8;
export const A = 9;
export const B = 10;
export const C = 11;
export const KIND = 12;
/** The event's position in the ordering structure, or ELSEWHERE if it cannot be removed in constant time. */
export const PLACE = 13;
export const NEXT = 14;
export const PREVIOUS = 15;

export const ELSEWHERE = -1;
/** A flag in KIND for slots that have a payload, so that other slots never touch the payload array. */
const HAS_PAYLOAD = 256;

/** `rejuvenate` copies at most this many payloads. */
const MAX_COPIED = 4096;

export const slotOf = (handle: EventHandle): number => handle & SLOT_MASK;

export class EventSlots {
  /** The records viewed as doubles. The array is replaced when the buffer grows. */
  reals: Float64Array;
  /** The same buffer viewed as integers. */
  ints: Int32Array;
  /** The number of slots in use. */
  size = 0;
  /** The number of slots that have ever been used, which is the range to iterate over. */
  used = 0;
  private capacity: number;
  private freeSlot = -1;
  private payloads: unknown[] = [];

  constructor(capacity: number) {
    this.capacity = capacity;
    const buffer = new ArrayBuffer(capacity * REALS * 8);
    this.reals = new Float64Array(buffer);
    this.ints = new Int32Array(buffer);
  }

  /** Fills a free slot and returns its number. The caller keeps `size` below MAX_SLOTS. */
  take(at: Micros, sequence: number, cause: number, kind: number, payload: unknown): number {
    let slot = this.freeSlot;
    if (slot >= 0) this.freeSlot = this.ints[slot * INTS + NEXT] as number;
    else slot = this.fresh();
    const reals = this.reals;
    const r = slot * REALS;
    reals[r + AT] = at;
    reals[r + HANDLE] = -(reals[r + HANDLE] as number);
    reals[r + SEQUENCE] = sequence;
    reals[r + CAUSE] = cause;
    const i = slot * INTS;
    this.ints[i + KIND] = kind & 255;
    this.ints[i + PLACE] = ELSEWHERE;
    if (payload !== undefined) {
      this.ints[i + KIND] = (kind & 255) | HAS_PAYLOAD;
      this.payloads[slot] = payload;
    }
    this.size++;
    return slot;
  }

  /** Frees a slot: invalidates its handle and sequence number, and releases its payload. */
  release(slot: number): void {
    const reals = this.reals;
    const r = slot * REALS;
    reals[r + HANDLE] = -this.nextHandle(reals[r + HANDLE] as number, slot);
    reals[r + SEQUENCE] = -1;
    const i = slot * INTS;
    if ((this.ints[i + KIND] as number) >= HAS_PAYLOAD) this.payloads[slot] = undefined;
    this.ints[i + NEXT] = this.freeSlot;
    this.freeSlot = slot;
    this.size--;
  }

  /** Updates the time, cause and payload of a slot. Returns the same handle that `release` followed by `take` would. */
  renew(slot: number, at: Micros, sequence: number, cause: number, payload: unknown): EventHandle {
    const reals = this.reals;
    const r = slot * REALS;
    const handle = this.nextHandle(reals[r + HANDLE] as number, slot);
    reals[r + AT] = at;
    reals[r + HANDLE] = handle;
    reals[r + SEQUENCE] = sequence;
    reals[r + CAUSE] = cause;
    const i = slot * INTS + KIND;
    const kind = this.ints[i] as number;
    if (kind >= HAS_PAYLOAD || payload !== undefined) {
      this.payloads[slot] = payload;
      this.ints[i] = payload === undefined ? kind & 255 : kind | HAS_PAYLOAD;
    }
    return handle;
  }

  private nextHandle(handle: EventHandle, slot: number): EventHandle {
    return handle >= LAST_HANDLE ? MAX_SLOTS + slot : handle + MAX_SLOTS;
  }

  payloadOf(slot: number): unknown {
    return (this.ints[slot * INTS + KIND] as number) >= HAS_PAYLOAD ? this.payloads[slot] : undefined;
  }

  /**
   * Replaces a short payload array with a copy, and returns the number of events after which to repeat that. Payloads
   * are mostly new objects, and V8's write barrier is slow when one is stored in an object of the old generation.
   */
  rejuvenate(): number {
    if (this.used <= MAX_COPIED) this.payloads = this.payloads.slice();
    return 256 + 4 * Math.min(this.used, MAX_COPIED);
  }

  /** Returns true if the handle's event is still pending. */
  holds(handle: EventHandle): boolean {
    return handle > 0 && this.reals[slotOf(handle) * REALS + HANDLE] === handle;
  }

  private fresh(): number {
    if (this.used === this.capacity) {
      this.capacity = Math.min(this.capacity * 2, MAX_SLOTS);
      const old = this.reals;
      const buffer = new ArrayBuffer(this.capacity * REALS * 8);
      this.reals = new Float64Array(buffer);
      this.ints = new Int32Array(buffer);
      this.reals.set(old);
    }
    const slot = this.used++;
    this.reals[slot * REALS + HANDLE] = -(MAX_SLOTS + slot);
    this.payloads.push(undefined);
    return slot;
  }
}

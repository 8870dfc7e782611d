/** A FIFO ring buffer of the handles of events that are due at the current instant. */
import type { EventHandle } from './event-slots.ts';
import { NO_EVENT } from './event-slots.ts';

export class InstantRing {
  /** The number of handles in the ring, including stale ones. */
  size = 0;
  private handles = new Float64Array(64);
  private head = 0;

  push(handle: EventHandle): void {
    if (this.size === this.handles.length) this.grow();
    this.handles[(this.head + this.size++) & (this.handles.length - 1)] = handle;
  }

  /** Returns the first handle, or NO_EVENT if the ring is empty. */
  first(): EventHandle {
    return this.size === 0 ? NO_EVENT : (this.handles[this.head] as number);
  }

  /** Removes the first handle. Requires `size` > 0. */
  removeFirst(): void {
    this.head = (this.head + 1) & (this.handles.length - 1);
    this.size--;
  }

  /** Keeps only the handles for which `live` returns true, in order. */
  keep(live: (handle: EventHandle) => boolean): void {
    const mask = this.handles.length - 1;
    let kept = 0;
    for (let i = 0; i < this.size; i++) {
      const handle = this.handles[(this.head + i) & mask] as number;
      if (live(handle)) this.handles[(this.head + kept++) & mask] = handle;
    }
    this.size = kept;
  }

  clear(): void {
    this.size = 0;
  }

  private grow(): void {
    const old = this.handles;
    const handles = new Float64Array(old.length * 2);
    for (let i = 0; i < this.size; i++) handles[i] = old[(this.head + i) & (old.length - 1)] as number;
    this.handles = handles;
    this.head = 0;
  }
}

/** A binary min-heap of items by time. Items with equal times leave in the order in which they were added. */

export interface Slot<T> {
  readonly at: number;
  readonly order: number;
  /** Set it to undefined to cancel the slot. */
  item: T | undefined;
}

const isBefore = <T>(a: Slot<T>, b: Slot<T>): boolean => a.at < b.at || (a.at === b.at && a.order < b.order);

export class Timetable<T> {
  private readonly slots: Slot<T>[] = [];
  private added = 0;

  add(at: number, item: T): Slot<T> {
    const { slots } = this;
    const slot = { at, order: this.added++, item };
    let index = slots.length;
    while (index > 0) {
      const parent = slots[(index - 1) >> 1] as Slot<T>;
      if (!isBefore(slot, parent)) break;
      slots[index] = parent;
      index = (index - 1) >> 1;
    }
    slots[index] = slot;
    return slot;
  }

  /** Returns the time of the earliest item, or Infinity. */
  nextAt(): number {
    while (this.slots.length > 0 && this.slots[0]?.item === undefined) this.removeFirst();
    return this.slots[0]?.at ?? Infinity;
  }

  /** Removes and returns the earliest item, if it is due. */
  take(now: number): T | undefined {
    return this.nextAt() <= now ? this.removeFirst() : undefined;
  }

  private removeFirst(): T | undefined {
    const { slots } = this;
    const item = slots[0]?.item;
    const last = slots.pop() as Slot<T>;
    let index = 0;
    for (let child = 1; child < slots.length; child = 2 * index + 1) {
      if (child + 1 < slots.length && isBefore(slots[child + 1] as Slot<T>, slots[child] as Slot<T>)) child++;
      if (!isBefore(slots[child] as Slot<T>, last)) break;
      slots[index] = slots[child] as Slot<T>;
      index = child;
    }
    if (slots.length > 0) slots[index] = last;
    return item;
  }
}

/** A FIFO queue with constant amortised cost. `Array.prototype.shift` takes linear time on a long array. */
export class Queue<T> {
  private items: (T | undefined)[] = [];
  private head = 0;

  get length(): number {
    return this.items.length - this.head;
  }

  get first(): T | undefined {
    return this.items[this.head];
  }

  push(item: T): void {
    this.items.push(item);
  }

  shift(): T | undefined {
    if (this.length === 0) return undefined;
    const item = this.first;
    this.items[this.head++] = undefined;
    if (this.head >= this.length) [this.items, this.head] = [this.items.slice(this.head), 0];
    return item;
  }

  /** Removes and returns all items. */
  drain(): T[] {
    return this.items.splice(this.head) as T[];
  }
}

/** The expiry times of one database's keys, in milliseconds since 1970. */
import { SortedSet, type Scored } from '../data/collections.ts';
import type { ActiveExpiry } from './expiry.ts';

/** It stores each time without the server's `postponement`, so that a restore moves all of them in one step. */
export class Expiries {
  private readonly times = new SortedSet();
  private readonly expiry: ActiveExpiry;

  constructor(expiry: ActiveExpiry) {
    this.expiry = expiry;
  }

  get size(): number {
    return this.times.size;
  }

  has(key: string): boolean {
    return this.times.has(key);
  }

  get(key: string): number | undefined {
    const time = this.times.get(key);
    return time === undefined ? undefined : time + this.expiry.postponement;
  }

  set(key: string, time: number): void {
    this.times.set(key, time - this.expiry.postponement);
  }

  delete(key: string): boolean {
    return this.times.delete(key);
  }

  keyAt(index: number): string {
    return this.times.keyAt(index);
  }

  /** Returns the key that expires first, with its time as the score. */
  first(): Scored | undefined {
    const first = this.times.order.at(0);
    return first && { member: first.member, score: first.score + this.expiry.postponement };
  }
}

/**
 * A stateful firewall or NAT between the machines. It forgets a TCP connection that has been idle for too long, and then
 * drops its segments in both directions without notifying either end.
 */
import type { Settings } from '../base/settings.ts';
import type { Segment } from './segment.ts';

class Middlebox {
  /** When each connection is forgotten, by its two ends. */
  private readonly deadlines = new Map<string, number>();
  private nextSweep = 1024;

  /** Whether the segment is forwarded. If so, its connection is kept for another `timeout`. */
  forwards({ kind, source, from, to }: Segment, target: string, now: number, timeout: number): boolean {
    const key = source < target ? `${source} ${from} ${target} ${to}` : `${target} ${to} ${source} ${from}`;
    if (kind !== 'connect' && (this.deadlines.get(key) ?? -1) < now) return false;
    this.deadlines.set(key, now + timeout);
    if (this.deadlines.size >= this.nextSweep) this.sweep(now);
    return true;
  }

  private sweep(now: number): void {
    for (const [key, deadline] of this.deadlines) if (deadline < now) this.deadlines.delete(key);
    this.nextSweep = 2 * this.deadlines.size + 1024;
  }
}

const middleboxes = new WeakMap<Settings, Middlebox>();

/** Returns the middlebox that the machines with these settings share. It outlives their crashes. */
export function middleboxOf(settings: Settings): Middlebox {
  if (!middleboxes.has(settings)) middleboxes.set(settings, new Middlebox());
  return middleboxes.get(settings) as Middlebox;
}

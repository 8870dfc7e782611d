/**
 * Decides whether a program has ended because Orrery rejected an addon or a child process, although it caught the error.
 * Many packages only probe for these, so a rejection is harmless once the program has carried on with its work.
 */
import type { Micros } from '../../../sim/index.ts';
import { clipped, RECENT } from './exit-cause.ts';

const MAX_REMEMBERED = 100;

export class CaughtRefusals {
  /** The rejection that a process had survived before it failed. It may still be the cause. */
  suspect: string | undefined;
  /** The rejections that the machine's program has survived. A restarted process meets them again. */
  private readonly harmless = new Set<string>();
  private readonly pending = new Set<string>();
  /** The last rejection in the current process. */
  private last: { readonly text: string; readonly at: Micros } | undefined;

  started(): void {
    this.pending.clear();
    this.last = undefined;
  }

  refused(message: string, at: Micros): void {
    const text = clipped(message);
    this.last = { text, at };
    if (!this.harmless.has(text) && this.pending.size < MAX_REMEMBERED) this.pending.add(text);
  }

  /** Called when the program listens, connects, receives data, begins an operation or publishes facts. */
  worked(): void {
    if (this.pending.size === 0) return;
    for (const text of this.pending) if (this.harmless.size < MAX_REMEMBERED) this.harmless.add(text);
    this.pending.clear();
  }

  /**
   * Returns the rejection that explains why the process has ended by itself, if one does. An uncaught error or a panic
   * (`hasCrashed`) long after the rejection is the program's own.
   */
  ended(code: number, hasCrashed: boolean, now: Micros): string | undefined {
    const { last } = this;
    if (last === undefined) return undefined;
    const cause = hasCrashed && now - last.at > RECENT ? undefined : [...this.pending].at(-1);
    if (cause === undefined && code !== 0) this.suspect ??= last.text;
    return cause;
  }
}

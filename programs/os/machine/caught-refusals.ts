/**
 * Decides whether a program has ended because Orrery rejected an addon or a child process, although it caught the error.
 * Many packages only probe for these, so a rejection does not explain the failure of a program that had carried on.
 */
import { diagnostic, type Diagnostic } from '../../../sim/base/diagnostics/diagnostic.ts';
import type { Micros } from '../../../sim/index.ts';
import { refusedFeature } from '../base/refusals.ts';
import { clipped, RECENT } from './exit-cause.ts';

const MAX_REMEMBERED = 100;

/** The code that follows the rejected call has not run, although the program has carried on. */
export function refusalGap(machine: string, error: string): Diagnostic {
  const message = `the program on ${machine} may behave differently in reality, because it got this error: ${error}`;
  return { ...diagnostic('unsupported-feature', machine, message, { cause: refusedFeature(error) }), advice: error };
}

export class CaughtRefusals {
  /** The distinct rejections in all processes of the machine. */
  readonly seen = new Set<string>();
  /** Every rejection, in time order. */
  readonly events: { readonly at: Micros }[] = [];
  /** The rejections that the machine's program has survived. A restarted process meets them again. */
  private readonly survived = new Set<string>();
  /** The other rejections in the current process, with the time at which each first occurred. */
  private readonly pending = new Map<string, Micros>();
  /** The last rejection in the current process. */
  private last: { readonly text: string; readonly at: Micros } | undefined;

  started(): void {
    this.pending.clear();
    this.last = undefined;
  }

  /** Keeps a message for the gaps, without blaming an exit or a failed request on it. */
  remember(message: string): void {
    if (this.seen.size < MAX_REMEMBERED) this.seen.add(clipped(message));
  }

  refused(message: string, at: Micros): void {
    const { survived, pending } = this;
    const text = clipped(message);
    this.last = { text, at };
    this.events.push({ at });
    this.remember(message);
    if (!survived.has(text) && !pending.has(text) && pending.size < MAX_REMEMBERED) pending.set(text, at);
  }

  /** Called when the program listens or publishes facts. It has survived the rejections before the given time. */
  carriedOn(before: Micros = Infinity): void {
    if (this.pending.size === 0) return;
    for (const [text, at] of this.pending) {
      if (at >= before) return;
      if (this.survived.size < MAX_REMEMBERED) this.survived.add(text);
      this.pending.delete(text);
    }
  }

  /** Traffic soon after a rejection proves nothing, because the program may be reporting the error. */
  communicated(now: Micros): void {
    this.carriedOn(now - RECENT);
  }

  /** An operation is the work that checks evaluate, so the process may end after it in any way. */
  beganOperation(): void {
    this.carriedOn();
    this.last = undefined;
  }

  /**
   * Returns the rejection that explains why the process has ended by itself, if one does. After exit code 0, nothing
   * shows whether it has finished or given up. An uncaught error or a panic (`hasCrashed`) long after the rejection is
   * the program's own.
   */
  ended(code: number, hasCrashed: boolean, now: Micros): string | undefined {
    const { last } = this;
    if (last === undefined || (hasCrashed && now - last.at > RECENT)) return undefined;
    return code === 0 ? last.text : [...this.pending.keys()].at(-1);
  }
}

/**
 * The timers that a library sets while a check reads it, such as the one with which a cache refreshes its clock.
 *
 * They follow true time, and are no events, because a check must not change the digest. Each runs before the first event
 * at or after its time.
 */
import type { Micros } from '../../base/time.ts';

/** One period of a timer. */
export interface Wait {
  readonly waiting: boolean;
  cancel(): void;
}

export class CheckTimers {
  private readonly pending = new Set<{ readonly due: Micros; fire(): void }>();

  wait(due: Micros, fire: () => void): Wait {
    const { pending } = this;
    const entry = { due, fire };
    pending.add(entry);
    return {
      get waiting(): boolean {
        return pending.has(entry);
      },
      cancel: () => void pending.delete(entry),
    };
  }

  fireUntil(now: Micros): void {
    if (this.pending.size === 0) return;
    for (const entry of [...this.pending].filter(({ due }) => due <= now).sort((a, b) => a.due - b.due))
      if (this.pending.delete(entry)) entry.fire();
  }
}

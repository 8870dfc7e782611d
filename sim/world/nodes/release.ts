/** The software version that a node runs, and the faults of that version. */
import type { RandomStream } from '../../random/stream.ts';
import type { Effect } from '../effect.ts';

/** A bad version that returns errors for a fraction of the requests, after processing them. */
export interface ErrorInjection {
  readonly probability: number;
  readonly random: RandomStream;
  readonly effect: Effect;
  /** Set if the errors come from a brown-out with `afterEffect` instead. */
  readonly isBrownOut?: true;
}

export class Release {
  /** The current version. It is '' until the actor calls `ctx.runs`. */
  version = '';
  readonly errorInjections: ErrorInjection[] = [];
  /** Callbacks for version changes. */
  readonly watchers: (() => void)[] = [];

  runs(version: string): void {
    if (version === this.version) return;
    this.version = version;
    // Iterate over a copy, because a callback may remove others.
    for (const watcher of [...this.watchers]) watcher();
  }

  /** Decides whether the next request fails. */
  injectsError(): boolean {
    let hasInjectedError = false;
    // Every fault samples its stream, so that no fault changes another's random values.
    for (const { probability, random, effect } of this.errorInjections) {
      if (!random.chance(probability)) continue;
      effect.count++;
      hasInjectedError = true;
    }
    return hasInjectedError;
  }
}

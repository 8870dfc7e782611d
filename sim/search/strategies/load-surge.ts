/** Raises the load for a moment, by as much as it takes to fill a connection pool of a usual size. */
import type { Micros } from '../../base/time.ts';
import { trafficSpike } from '../../faults/constructors/index.ts';
import type { FaultOf } from '../../faults/core/fault.ts';
import { allowsKinds } from '../../faults/nemesis/limits.ts';
import type { Setting } from '../../faults/nemesis/targeted-arena.ts';
import type { NodeStep } from '../../world/recording/steps.ts';

/** The time for which responses are held, so that requests queue. It is shorter than most timeouts. */
export const FILL_TIME: Micros = 600_000;
/** The number of requests that should arrive in that time. Most pools have at most 20 connections. */
const REQUESTS = 40;
const MAX_FACTOR = 50;

export class LoadSurge {
  private readonly generators: readonly string[];
  private readonly limits: Setting['limits'];
  private requests = 0;
  private firstAt: Micros = 0;

  constructor({ profile, limits }: Setting, generators: readonly string[]) {
    const isAllowed =
      [profile.families, limits.families, limits.roles['client']].every((list) => list?.includes('load') ?? true) &&
      allowsKinds(limits, [{ kind: 'traffic-spike' }]);
    this.limits = limits;
    this.generators = isAllowed ? generators : [];
  }

  observe({ at, node, actions }: NodeStep): void {
    if (!this.generators.includes(node.id)) return;
    if (this.requests === 0) this.firstAt = at;
    this.requests += actions.filter(({ verb }) => verb === 'sends').length;
  }

  /**
   * Returns a spike that starts at `at`, or undefined if the limits exclude it or the usual load is high enough. It is
   * longer than `FILL_TIME` by the usual time between two requests, because the next request is already scheduled.
   */
  spike(at: Micros): FaultOf<'traffic-spike'> | undefined {
    if (this.requests === 0) return undefined;
    const gap = Math.ceil((at - this.firstAt) / Math.max(1, this.requests - 1));
    const factor = Math.min(MAX_FACTOR, Math.floor((REQUESTS * gap) / FILL_TIME));
    const length = FILL_TIME + gap;
    const { heal, minDuration, maxDuration } = this.limits;
    // The faults that it prepares need time too.
    if (factor < 2 || at + length + FILL_TIME > heal || length < minDuration || length > maxDuration) return undefined;
    return trafficSpike({ nodes: this.generators, at, for: length, factor });
  }
}

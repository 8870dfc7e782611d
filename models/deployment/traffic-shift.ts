/** Helpers for strategies that deploy to a second set of servers and shift traffic there through a traffic split. */
import { CallError, ConfigError, type Flow, type NodeRef, type OptionFields } from '../../sim/index.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import type { RequestCounts } from './canary-analysis.ts';
import { PAUSE, type VersionedRef } from './fleet.ts';
import type { TrafficRoute, TrafficSplitProtocol } from './traffic-split.ts';
import type { Release } from './strategy.ts';
import { reconcile, type ReplicaPlan, type ProgressLimits } from './reconcile.ts';
import { RequestTotals } from './background-analysis.ts';

export interface TrafficOptions {
  /** The `trafficSplit` node that routes the requests. */
  readonly split: NodeRef<TrafficSplitProtocol>;
  /** The spare servers that get the new version first. They must not be among the rollout's own servers. */
  readonly servers: readonly VersionedRef[];
  /**
   * The split's name for the rollout's own servers.
   * @defaultValue `'live'`
   */
  readonly live?: string;
  /**
   * The split's name for the spare servers.
   * @defaultValue `'next'`
   */
  readonly next?: string;
}

export const TRAFFIC: OptionFields<TrafficOptions> = {
  split: 'a traffic split',
  servers: 'a list of spare servers',
  live: true,
  next: true,
};

/** Stops all servers, whichever version they run. */
export function* stopAll(release: Pick<Release, 'fleet' | 'from' | 'to'>, pace: ProgressLimits): Flow {
  const course: ReplicaPlan = {
    next: () => ({ old: 0, fresh: 0 }),
    isThere: (old, fresh) => old.instances + fresh.instances === 0,
  };
  while (!(yield* reconcile(release, course, pace)));
}

export class Traffic {
  readonly live: string;
  readonly next: string;
  private readonly split: NodeRef<TrafficSplitProtocol>;
  private readonly servers: readonly VersionedRef[];

  constructor({ split, servers, live = 'live', next = 'next' }: TrafficOptions, where: string) {
    if (servers.length === 0) throw new ConfigError(`${where}.servers`, servers, 'at least one spare server');
    this.split = split;
    this.servers = servers;
    this.live = live;
    this.next = next;
  }

  /** Starts the new version on the spare servers. Returns false if they are not ready in time. */
  start({ fleet, from, to }: Release, pace: ProgressLimits): Flow<boolean> {
    const all = this.servers.length;
    const course: ReplicaPlan = {
      next: () => ({ old: 0, fresh: all }),
      isThere: (_old, fresh) => fresh.ready === all,
    };
    return reconcile({ fleet: fleet.of(this.servers), from, to }, course, pace);
  }

  /** Stops the spare servers. */
  stop({ fleet, from, to }: Release, pace: ProgressLimits): Flow {
    return stopAll({ fleet: fleet.of(this.servers), from, to }, pace);
  }

  *divide({ fleet }: Release, route: TrafficRoute): Flow {
    const refusal = yield* retryUntilResponse(fleet.ctx, this.split, 'divide', route, PAUSE);
    if (refusal !== undefined) throw new ConfigError('rollout.strategy', route, `sides of ${this.split.id}`);
  }

  /** Creates a counter of the requests to the spare servers. It does not advance while the split is unreachable. */
  answers({ fleet }: Release): () => Flow<RequestCounts> {
    const { split, next } = this;
    const sum = new RequestTotals();
    return function* () {
      try {
        const traffic = yield* fleet.ctx.call(split, 'traffic', {}, { timeout: PAUSE });
        if (traffic[next] !== undefined) sum.count(split.id, traffic[next]);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
      }
      return sum.all;
    };
  }
}

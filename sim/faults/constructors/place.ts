/** Faults that hit many nodes at once. */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { Target, Targets, Timed } from './options.ts';
import { plan } from './plan.ts';

interface OutageOptions extends Timed {
  /**
   * `crash`, the default: every node there is down until the end, as by a `crash`. `isolate`: they run and reach each other, and
   * nobody outside.
   */
  readonly mode?: 'crash' | 'isolate';
}

export interface ZoneOutageOptions extends OutageOptions {
  /** The zone, as the `zone` of its nodes has it. */
  readonly zone: string;
  /** Its region. Default: the zones of this name in all regions. */
  readonly region?: string;
}

/** Takes a zone out: `zoneOutage({ at: '5s', for: '10s', zone: 'zone-a' })`. Without `for` no `restart` brings its nodes back. */
export const zoneOutage = (fault: ZoneOutageOptions): FaultOf<'zone-outage'> => plan('zone-outage', fault);

export interface RegionOutageOptions extends OutageOptions {
  /** The region, as the `region` of its nodes has it. */
  readonly region: string;
}

/** Takes a region out with all its zones. Without `for` no `restart` brings its nodes back. */
export const regionOutage = (fault: RegionOutageOptions): FaultOf<'region-outage'> => plan('region-outage', fault);

export interface CorrelatedOptions extends Timed {
  /** The nodes, in the order in which they are hit: at least one, each once. */
  readonly nodes: readonly Target[];
  /** What becomes of each: a `crash` (the default) or a `pause`. */
  readonly mode?: 'crash' | 'pause';
  /** From one node to the next; the last must be hit before the end. Default 0: all at once. */
  readonly stagger?: Duration;
}

/**
 * Hits nodes that share a cause, such as a rack or a bad release, one after the other; at the end all come back together:
 * `correlated({ at: '5s', for: '10s', nodes: ['n1', 'n2'], stagger: '1s' })`.
 */
export const correlated = (fault: CorrelatedOptions): FaultOf<'correlated'> => plan('correlated', fault);

export interface NoisyNeighbourOptions extends Timed {
  /** The nodes that share the host with it: they feel the same bursts. */
  readonly nodes: Targets;
  /** CPU work and flushes take this many times as long in a burst: 0.001 to 1,000,000. */
  readonly factor: number;
  /** Mean length of a burst, at least 1 ms; each is drawn from an exponential distribution. Default 200 ms. */
  readonly busy?: Duration;
  /** Mean time from a burst to the next, at least 1 ms, drawn likewise. Default 1 s. */
  readonly quiet?: Duration;
}

/**
 * Puts a noisy neighbour on the host of some nodes, first busy at `at`: `noisyNeighbour({ at: '5s', for: '20s', nodes: ['n1', 'n2'], factor: 20 })`.
 * Between its bursts they are as fast as ever, so means and health checks look well while the slowest requests do not.
 */
export const noisyNeighbour = (fault: NoisyNeighbourOptions): FaultOf<'noisy-neighbour'> =>
  plan('noisy-neighbour', fault);

export interface BreakdownsOptions extends Timed {
  /** The nodes that break down, each time by a crash. */
  readonly nodes: Targets;
  /** Mean time from a repair to the next failure, at least 1 ms; each is drawn from an exponential distribution. */
  readonly mtbf: Duration;
  /** Mean time to repair, at least 1 ms, drawn likewise. */
  readonly mttr: Duration;
  /** They share what fails, such as a rack or a release: all go and come back at once. Default false: each fails by itself. */
  readonly together?: boolean;
}

/**
 * Parts that fail and are repaired, again and again, as their figures say: `breakdowns({ at: 0, nodes: ['n1', 'n2'], mtbf: '10m', mttr: '5s' })`. Each is up for a
 * share of mtbf / (mtbf + mttr) of the time.
 */
export const breakdowns = (fault: BreakdownsOptions): FaultOf<'breakdowns'> => plan('breakdowns', fault);

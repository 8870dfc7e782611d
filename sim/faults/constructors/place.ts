/** Faults that affect many nodes together. */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { Target, Targets, Timed } from './options.ts';
import { plan } from './plan.ts';

interface OutageOptions extends Timed {
  /**
   * With `'crash'`, every affected node is down until the fault ends. With `'isolate'`, the nodes keep running and can
   * reach each other, but no node outside.
   * @defaultValue `'crash'`
   */
  readonly mode?: 'crash' | 'isolate';
}

export interface ZoneOutageOptions extends OutageOptions {
  /** The name of the zone, as given in the `zone` of its nodes. */
  readonly zone: string;
  /**
   * The region of the zone.
   * @defaultValue The zones with this name in all regions.
   */
  readonly region?: string;
}

/**
 * Takes down an availability zone: `zoneOutage({ at: '5s', for: '10s', zone: 'zone-a' })`. Without `for`, not even a
 * `restart` brings its nodes back.
 */
export const zoneOutage = (fault: ZoneOutageOptions): FaultOf<'zone-outage'> => plan('zone-outage', fault);

export interface RegionOutageOptions extends OutageOptions {
  /** The name of the region, as given in the `region` of its nodes. */
  readonly region: string;
}

/** Takes down a region with all its zones. Without `for`, not even a `restart` brings its nodes back. */
export const regionOutage = (fault: RegionOutageOptions): FaultOf<'region-outage'> => plan('region-outage', fault);

export interface CorrelatedOptions extends Timed {
  /** One or more distinct nodes, in the order in which they fail. */
  readonly nodes: readonly Target[];
  /**
   * Whether each node crashes or pauses.
   * @defaultValue `'crash'`
   */
  readonly mode?: 'crash' | 'pause';
  /**
   * The time between one node's failure and the next. The last node must fail before the fault ends.
   * @defaultValue `0`, so all fail together.
   */
  readonly stagger?: Duration;
}

/**
 * Fails nodes that share a cause, such as a rack or a bad release, one after another (a correlated failure). All
 * recover together when the fault ends: `correlated({ at: '5s', for: '10s', nodes: ['n1', 'n2'], stagger: '1s' })`.
 */
export const correlated = (fault: CorrelatedOptions): FaultOf<'correlated'> => plan('correlated', fault);

export interface NoisyNeighbourOptions extends Timed {
  /** The nodes that share a host with the noisy neighbour. All are affected by the same bursts. */
  readonly nodes: Targets;
  /** The factor by which CPU work and `fsync` take longer during a burst: 0.001 to 1,000,000. */
  readonly factor: number;
  /**
   * The mean length of a burst, at least 1 ms. Lengths are exponentially distributed.
   * @defaultValue `'200ms'`
   */
  readonly busy?: Duration;
  /**
   * The mean time between bursts, at least 1 ms. It is exponentially distributed.
   * @defaultValue `'1s'`
   */
  readonly quiet?: Duration;
}

/**
 * Slows down nodes in random bursts, like a noisy neighbour on their host, starting at `at`: `noisyNeighbour({ at:
 * '5s', for: '20s', nodes: ['n1', 'n2'], factor: 20 })`. They run at full speed between bursts, so averages and health
 * checks look fine while tail latency suffers.
 */
export const noisyNeighbour = (fault: NoisyNeighbourOptions): FaultOf<'noisy-neighbour'> =>
  plan('noisy-neighbour', fault);

export interface BreakdownsOptions extends Timed {
  /** The nodes that fail. Each failure is a crash. */
  readonly nodes: Targets;
  /** The mean time from a repair to the next failure (MTBF), at least 1 ms. It is exponentially distributed. */
  readonly mtbf: Duration;
  /** The mean time to repair (MTTR), at least 1 ms. It is exponentially distributed. */
  readonly mttr: Duration;
  /**
   * Whether all nodes fail and recover together, because they share a cause such as a rack or a release. Otherwise they
   * fail independently.
   * @defaultValue `false`
   */
  readonly together?: boolean;
}

/**
 * Crashes and repairs nodes at random, according to their MTBF and MTTR: `breakdowns({ at: 0, nodes: ['n1', 'n2'],
 * mtbf: '10m', mttr: '5s' })`. The availability of each node is mtbf / (mtbf + mttr).
 */
export const breakdowns = (fault: BreakdownsOptions): FaultOf<'breakdowns'> => plan('breakdowns', fault);

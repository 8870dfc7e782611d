/**
 * The data types of faults that affect many nodes. The constructor with the same name as each kind documents its
 * behaviour.
 */
import type { Micros } from '../../base/time.ts';
import type { Lasting } from './timing.ts';

type Outage = {
  /** Whether the nodes crash, or keep running but are partitioned from all others. */
  readonly mode: 'crash' | 'isolate';
};

/** The data of a `zoneOutage` fault. */
export type ZoneOutageFault = Lasting &
  Outage & {
    readonly kind: 'zone-outage';
    /** The affected zone. */
    readonly zone: string;
    /** The region of the zone. If it is absent, the zones with this name in all regions are affected. */
    readonly region?: string | undefined;
  };

/** The data of a `regionOutage` fault. */
export type RegionOutageFault = Lasting &
  Outage & {
    readonly kind: 'region-outage';
    /** The affected region. */
    readonly region: string;
  };

/** The data of a `correlated` fault. */
export type CorrelatedFault = Lasting & {
  readonly kind: 'correlated';
  /** The affected nodes, in the order in which they fail. */
  readonly nodes: readonly string[];
  /** Whether each node crashes or pauses. */
  readonly mode: 'crash' | 'pause';
  /** The time between one node's failure and the next. */
  readonly stagger: Micros;
};

/** The data of a `noisyNeighbour` fault. */
export type NoisyNeighbourFault = Lasting & {
  readonly kind: 'noisy-neighbour';
  /** The nodes that share a host with the noisy neighbour. */
  readonly nodes: readonly string[];
  /** The factor by which CPU work and `fsync` take longer during a burst. */
  readonly factor: number;
  /** The mean length of a burst. */
  readonly busy: Micros;
  /** The mean time between bursts. */
  readonly quiet: Micros;
};

/** The data of a `breakdowns` fault. */
export type BreakdownsFault = Lasting & {
  readonly kind: 'breakdowns';
  /** The nodes that fail. */
  readonly nodes: readonly string[];
  /** The mean time from a repair to the next failure. */
  readonly mtbf: Micros;
  /** The mean time to repair. */
  readonly mttr: Micros;
  /** Whether all nodes fail together, from a common cause, or independently. */
  readonly together: boolean;
};

export type PlaceFault = ZoneOutageFault | RegionOutageFault | CorrelatedFault | NoisyNeighbourFault | BreakdownsFault;

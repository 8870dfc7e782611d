/** Faults of load: clients ask for more, or all for the same; a dependency half works. */
import type { FaultOf } from '../core/fault.ts';
import type { TimedOnNode, Targets, Timed } from './options.ts';
import { plan } from './plan.ts';

interface TimedOnClients extends Timed {
  /** The clients whose load it changes. Default: all nodes; those that generate no load are not touched. */
  readonly nodes?: Targets;
}

export interface TrafficSpikeOptions extends TimedOnClients {
  /** Operations come this many times as often: 0.001 to 1,000,000. Below 1 it is a lull. */
  readonly factor: number;
}

/**
 * Makes clients ask more often: arrivals of an open loop come closer together, users of a closed loop think for a shorter time. It acts on
 * `client` of `orrery/models`, and on actors that ask `ctx.load.rate`.
 */
export const trafficSpike = (fault: TrafficSpikeOptions): FaultOf<'traffic-spike'> => plan('traffic-spike', fault);

export interface HotKeyOptions extends TimedOnClients {
  /** The key that everybody wants. */
  readonly key: string;
  /** How likely each operation goes to it instead of its own key, 0 to 1. */
  readonly share: number;
}

/**
 * Sends a share of the clients' operations to one key. It acts on `kvOperations` of `orrery/models`, and on actors that ask
 * `ctx.load.key`.
 */
export const hotKey = (fault: HotKeyOptions): FaultOf<'hot-key'> => plan('hot-key', fault);

export interface BrownOutOptions extends TimedOnNode {
  /** How likely each request is refused, 0 to 1. */
  readonly probability: number;
  /** CPU work takes this many times as long: 0.001 to 1,000,000. Default 1. */
  readonly factor?: number;
}

/**
 * Makes a node half work: it refuses some requests with `unavailable`, before they have any effect, and serves the others, slower if there
 * is a `factor`. One-way messages are not refused.
 */
export const brownOut = (fault: BrownOutOptions): FaultOf<'brown-out'> => plan('brown-out', fault);

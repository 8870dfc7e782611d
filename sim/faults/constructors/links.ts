/**
 * Faults that bend links without cutting them. They touch what is sent while they last; only a clog also stops what is under way. A
 * message from a node to itself is never touched.
 */
import type { Duration } from '../../base/time.ts';
import type { Distribution } from '../../random/distribution-spec.ts';
import type { FaultOf } from '../core/fault.ts';
import type { InstantOnLinks, TimedOnLinks, TimedOnNode, Targets } from './options.ts';
import { plan } from './plan.ts';

export interface ClogOptions extends TimedOnLinks {
  /** Clogs all links of these nodes, both ways. Not with `from` or `to`, of which one is needed otherwise. */
  readonly nodes?: Targets;
}

/**
 * Holds messages back, and loses none: what is sent, and what would arrive, waits until the end and then goes on in the order in which
 * it was sent. `clog({ at: '3s', for: '2s', nodes: 'n1' })`, or `from` and `to` for one direction. Callers may time out meanwhile.
 */
export const clog = (fault: ClogOptions): FaultOf<'clog'> => plan('clog', fault);

/**
 * Resets the connections between `from` and `to`, whoever opened them, as a firewall or a load balancer does that has forgotten them:
 * `connectionReset({ at: '3s', from: 'app', to: 'db' })`. Both ends live on. What is under way is lost, and open calls fail with `reset`: the
 * other end may have done, or still do, what it was asked. The next message opens a new connection. Datagrams are not touched.
 */
export const connectionReset = (fault: InstantOnLinks): FaultOf<'connection-reset'> => plan('connection-reset', fault);

export interface LinkDelayOptions extends TimedOnLinks {
  /**
   * Added to the latency: a duration, or a distribution that is drawn once for each link and direction, so that it alone lets no message
   * overtake another. Default: nothing.
   */
  readonly extra?: Distribution;
  /** The latency is this many times as long: 1 to 1,000,000. Default 1. */
  readonly factor?: number;
}

/**
 * Makes the way longer by a `factor`, by something `extra`, or both: `linkDelay({ at: '3s', for: '5s', from: 'n1', extra: '80ms' })`.
 * Messages that are under way when it begins arrive as planned.
 */
export const linkDelay = (fault: LinkDelayOptions): FaultOf<'link-delay'> => plan('link-delay', fault);

export interface JitterOptions extends TimedOnLinks {
  /** Added to the latency of each message: a distribution, such as `uniform('0ms', '50ms')`. */
  readonly extra: Distribution;
}

/** Delays each message by a draw of its own, so that datagrams overtake each other. A stream keeps its order, and waits. */
export const jitter = (fault: JitterOptions): FaultOf<'jitter'> => plan('jitter', fault);

export interface LossOptions extends TimedOnLinks {
  /** How likely each message is lost, 0 to 1; what the link loses by itself comes on top. */
  readonly probability: number;
}

/**
 * Loses datagrams at random. A stream sends again, after 200 ms at first, and everything behind waits: there loss shows as delay, and
 * after 15 s in which nothing comes through as `reset`.
 */
export const loss = (fault: LossOptions): FaultOf<'loss'> => plan('loss', fault);

export interface DuplicateOptions extends TimedOnLinks {
  /** How likely each message comes twice, 0 to 1. */
  readonly probability: number;
}

/** Delivers datagrams twice, each copy with a latency of its own: a request is handled twice. Streams are not touched. */
export const duplicate = (fault: DuplicateOptions): FaultOf<'duplicate'> => plan('duplicate', fault);

export interface ReorderOptions extends TimedOnLinks {
  /** How likely each message is late, 0 to 1. */
  readonly probability: number;
  /** The most that it is late by, above 0; the least is 1 µs. */
  readonly window: Duration;
}

/** Makes some messages late, so that datagrams sent after them arrive before. A stream keeps its order, and waits. */
export const reorder = (fault: ReorderOptions): FaultOf<'reorder'> => plan('reorder', fault);

export interface BandwidthOptions extends TimedOnLinks {
  /** What each link carries in a second, each direction for itself: 1 to 10^12. No effect on a link whose own limit is lower. */
  readonly bytesPerSecond: number;
}

/**
 * Narrows links: messages queue for them, without bound. A message has the `sizeBytes` that it was sent with, 512 by default. What queues
 * when the fault ends still takes its time, and on a link without a limit of its own later datagrams overtake it.
 */
export const bandwidth = (fault: BandwidthOptions): FaultOf<'bandwidth'> => plan('bandwidth', fault);

export interface NodeBandwidthOptions extends TimedOnNode {
  /** What all links of the node carry together in a second, each direction for itself: 1 to 10^12. */
  readonly bytesPerSecond: number;
}

/**
 * Narrows the network card of a node, which all its links share: a large transfer to one peer delays what is for the others. Messages queue
 * for it in order of sending, without bound, as with `bandwidth`. With `at: 0` and `stays: true` it is a property of the machine.
 */
export const nodeBandwidth = (fault: NodeBandwidthOptions): FaultOf<'node-bandwidth'> => plan('node-bandwidth', fault);

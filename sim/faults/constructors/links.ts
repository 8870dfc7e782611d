/**
 * Faults that degrade links without cutting them. They affect messages sent while they are active; only a clog also
 * holds messages in flight. Messages from a node to itself are never affected.
 */
import type { Duration } from '../../base/time.ts';
import type { Distribution } from '../../random/distribution-spec.ts';
import type { FaultOf } from '../core/fault.ts';
import type { MessageNumber } from '../kinds/network.ts';
import type { InstantOnLinks, TimedOnLinks, TimedOnNode, Targets } from './options.ts';
import { plan } from './plan.ts';

export interface ClogOptions extends TimedOnLinks {
  /** Clogs all links of these nodes, in both directions. Give either `nodes`, or at least one of `from` and `to`. */
  readonly nodes?: Targets;
}

/**
 * Holds messages back without losing any. Messages that are sent or would arrive during the fault wait until it ends,
 * and are then delivered in the order in which they were sent. Callers may time out meanwhile. Use
 * `clog({ at: '3s', for: '2s', nodes: 'n1' })`, or `from` and `to` for one direction.
 */
export const clog = (fault: ClogOptions): FaultOf<'clog'> => plan('clog', fault);

/**
 * Resets the connections between `from` and `to`, whichever side opened them, like a firewall or load balancer that has
 * dropped its state: `connectionReset({ at: '3s', from: 'app', to: 'db' })`.
 *
 * Both nodes keep running. Messages in flight are lost and open calls fail with `reset`, although the server may have
 * processed the request or may still do so. The next message opens a new connection. Datagrams are not affected.
 */
export const connectionReset = (fault: InstantOnLinks): FaultOf<'connection-reset'> => plan('connection-reset', fault);

/**
 * Cleanly closes one TCP connection that a program on `from` has opened to `to`, as a proxy, an idle timeout or an
 * administrator does: `connectionClose({ at: '3s', from: 'app', to: 'db' })`.
 *
 * Each server in `to` loses the connection that it has used last, and keeps its others. Both ends read the data that has
 * been sent so far, and then the end of the stream. The messages of actors are not affected.
 */
export const connectionClose = (fault: InstantOnLinks): FaultOf<'connection-close'> => plan('connection-close', fault);

export interface SplitWritesOptions extends TimedOnLinks {
  /**
   * Breaks the connection at the first split on each link. The receiver reads the first part, and both ends get
   * `ECONNRESET`.
   * @defaultValue `false`
   */
  readonly reset?: boolean;
}

/**
 * Splits and merges the TCP writes of programs at random bytes: `splitWrites({ at: '3s', for: '1s', from: 'db' })`.
 *
 * The receiver reads the first part of a write at once. The rest follows within 2 ms, merged with data that has arrived
 * meanwhile. Datagrams and the messages of actors are not affected.
 */
export const splitWrites = (fault: SplitWritesOptions): FaultOf<'split-writes'> => plan('split-writes', fault);

export interface LinkDelayOptions extends TimedOnMessages {
  /**
   * The latency to add: a duration, or a distribution that is sampled once per link and direction, so that it does not
   * reorder messages.
   * @defaultValue No extra latency.
   */
  readonly extra?: Distribution;
  /**
   * The factor by which the latency is multiplied: 1 to 1,000,000.
   * @defaultValue `1`
   */
  readonly factor?: number;
}

/**
 * Increases network latency by a `factor`, by an `extra` amount, or both: `linkDelay({ at: '3s', for: '5s', from: 'n1',
 * extra: '80ms' })`. Messages already in flight are not affected.
 */
export const linkDelay = (fault: LinkDelayOptions): FaultOf<'link-delay'> => plan('link-delay', fault);

export interface JitterOptions extends TimedOnLinks {
  /** The distribution of the latency added to each message, such as `uniform('0ms', '50ms')`. */
  readonly extra: Distribution;
}

/**
 * Adds a random delay to each message, so that datagrams can overtake each other. A stream keeps its order, so later
 * messages wait.
 */
export const jitter = (fault: JitterOptions): FaultOf<'jitter'> => plan('jitter', fault);

interface TimedOnMessages extends TimedOnLinks {
  /**
   * The only messages that the fault can affect, such as `[['n1', 'n2', 7]]` for the eighth that n1 sends to n2. Shrinking
   * lists them. Duplicates and retransmissions have numbers of their own.
   * @defaultValue All messages on the links.
   */
  readonly messages?: readonly MessageNumber[];
}

export interface LossOptions extends TimedOnMessages {
  /** The probability that each message is lost, from 0 to 1, in addition to the link's own loss rate. */
  readonly probability: number;
}

/**
 * Drops datagrams at random (packet loss). A stream retransmits, first after 200 ms, and later messages wait. On a
 * stream, loss therefore appears as latency, or as `reset` after 15 s without any delivery.
 */
export const loss = (fault: LossOptions): FaultOf<'loss'> => plan('loss', fault);

export interface DuplicateOptions extends TimedOnMessages {
  /** The probability that each message is delivered twice, from 0 to 1. */
  readonly probability: number;
}

/**
 * Delivers datagrams twice, each copy with its own latency, so that a request is handled twice. Streams are not
 * affected.
 */
export const duplicate = (fault: DuplicateOptions): FaultOf<'duplicate'> => plan('duplicate', fault);

export interface ReorderOptions extends TimedOnMessages {
  /** The probability that each message is delayed, from 0 to 1. */
  readonly probability: number;
  /** The maximum delay, which must be above 0. The minimum delay is 1 µs. */
  readonly window: Duration;
}

/**
 * Delays some messages, so that later datagrams arrive before them. A stream keeps its order, so later messages wait.
 */
export const reorder = (fault: ReorderOptions): FaultOf<'reorder'> => plan('reorder', fault);

export interface BandwidthOptions extends TimedOnLinks {
  /** The bandwidth of each link in each direction: 1 to 10^12. It has no effect on a link whose own limit is lower. */
  readonly bytesPerSecond: number;
}

/**
 * Throttles the bandwidth of links, so that messages wait in an unbounded queue. A message's size is its `sizeBytes`,
 * 512 by default. Messages still queued when the fault ends keep their delay, and later datagrams overtake them.
 */
export const bandwidth = (fault: BandwidthOptions): FaultOf<'bandwidth'> => plan('bandwidth', fault);

export interface NodeBandwidthOptions extends TimedOnNode {
  /** The total bandwidth of all the node's links in each direction: 1 to 10^12. */
  readonly bytesPerSecond: number;
}

/**
 * Throttles a node's network interface, which all its links share, so that a large transfer to one peer delays messages
 * to the others. Messages wait in an unbounded FIFO queue, as with `bandwidth`. With `at: 0` and `stays: true`, it
 * models a permanent limit of the machine.
 */
export const nodeBandwidth = (fault: NodeBandwidthOptions): FaultOf<'node-bandwidth'> => plan('node-bandwidth', fault);

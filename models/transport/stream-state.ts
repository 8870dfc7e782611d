/** The options, segments and per-connection state of a stream. */
import {
  ConfigError,
  checkOptions,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Duration,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';

/** One datagram of a stream. */
export interface Segment {
  readonly kind: 'syn' | 'syn-ack' | 'data' | 'ack' | 'reset';
  /** A random ID chosen by the opener, which distinguishes this connection from earlier ones. */
  readonly connection: number;
  readonly sequence: number;
  /** The cumulative acknowledgement: all lower sequence numbers have arrived. */
  readonly acknowledged: number;
  /** The message that a `data` segment carries. */
  readonly payload?: unknown;
  /** Marks the last `data` segment in this direction (FIN). */
  readonly fin?: true;
  /** The advertised receive window in messages, counted from `acknowledged`. It is present only with flow control. */
  readonly room?: number;
}

export interface StreamProtocol {
  segment(message: { readonly from: StreamRef; readonly segment: Segment }): void;
}

export type StreamRef = NodeRef<StreamProtocol>;

export interface StreamOptions {
  /**
   * The retransmission timeout before the first round trip has been measured. The default follows RFC 6298.
   * @defaultValue `'1s'`
   */
  readonly initialTimeout?: Duration;
  /**
   * The minimum retransmission timeout. The default follows Linux, whereas RFC 6298 specifies 1 s.
   * @defaultValue `'200ms'`
   */
  readonly minTimeout?: Duration;
  /**
   * The maximum retransmission timeout.
   * @defaultValue `'60s'`
   */
  readonly maxTimeout?: Duration;
  /**
   * The number of consecutive timeouts after which the connection is reset, at least 1.
   * @defaultValue `8`
   */
  readonly retries?: number;
  /**
   * The maximum number of unacknowledged segments that the receiver accepts, at least 1.
   * @defaultValue `1024`
   */
  readonly window?: number;
  /**
   * The initial congestion window, in segments. The default follows RFC 6928.
   * @defaultValue `10`
   */
  readonly initialWindow?: number;
  /**
   * The number of messages that are buffered until the application calls `StreamHost.read`, at least 1. The peer sends
   * no more than fits (flow control).
   * @defaultValue No buffer: each message is delivered immediately.
   */
  readonly receiveBuffer?: number;
  /**
   * The duration of TIME-WAIT, in which a closed end still responds to late segments. It must be above 0. The default
   * follows Linux.
   * @defaultValue `'60s'`
   */
  readonly linger?: Duration;
  /**
   * The number of in-order segments per acknowledgement, 1 or 2. A delayed acknowledgement waits for at most 40 ms.
   * @defaultValue `1`
   */
  readonly ackEvery?: 1 | 2;
}

export const STREAM_OPTIONS: OptionFields<StreamOptions> = {
  initialTimeout: true,
  minTimeout: true,
  maxTimeout: true,
  retries: true,
  window: true,
  initialWindow: true,
  receiveBuffer: true,
  linger: true,
  ackEvery: true,
};

export interface StreamSettings {
  readonly initialTimeout: Micros;
  readonly minTimeout: Micros;
  readonly maxTimeout: Micros;
  readonly retries: number;
  readonly window: number;
  readonly initialWindow: number;
  readonly ackEvery: number;
  readonly holds: number | undefined;
  readonly linger: Micros;
}

/** The state of one end of a connection. Sequence numbers count messages. */
export interface StreamState {
  readonly peer: StreamRef;
  readonly connection: number;
  phase: 'syn-sent' | 'syn-received' | 'established';
  /** The oldest unacknowledged sequence number. */
  unacknowledged: number;
  /** The next sequence number to send. */
  next: number;
  /** One more than the highest sequence number ever sent. */
  highest: number;
  /** The send buffer: all messages from `unacknowledged` onwards, whether sent or not. */
  buffer: unknown[];
  congestionWindow: number;
  slowStartThreshold: number;
  duplicateAcks: number;
  /** During fast recovery, the sequence number up to which everything must be acknowledged to end it. */
  recovery: number | undefined;
  /** Duplicate acknowledgements up to this sequence number belong to the previous loss (RFC 6582). */
  lossEnd: number;
  /** The smoothed round-trip time in microseconds, or 0 before the first measurement. */
  smoothedRoundTrip: number;
  roundTripVariation: number;
  timeout: number;
  /** The segment whose round-trip time is being measured. */
  timed: { readonly sequence: number; readonly at: Micros } | undefined;
  /** The number of timeouts since the last acknowledgement. */
  retries: number;
  /** The time of the next retransmission, on the monotonic clock. */
  retransmitAt: Micros | undefined;
  /** The next sequence number expected from the peer. */
  expected: number;
  /** Out-of-order segments that are waiting for a missing one (head-of-line blocking). */
  early: Map<number, unknown>;
  /** The number of received segments not yet acknowledged. `ackAt` is the deadline for the delayed acknowledgement. */
  owedAcks: number;
  ackAt: Micros | undefined;
  /** The receive buffer: messages that the application has not read yet. */
  inbox?: unknown[];
  /** The peer's advertised receive window in messages, counted from `unacknowledged`, if it has sent one. */
  room?: number;
  /** The sequence number of this end's FIN. `peerFin` is that of the peer's. */
  fin?: number;
  peerFin?: number;
  /** True if this end closed after the peer did, so it needs no TIME-WAIT. */
  closedLast?: true;
  /** The end of TIME-WAIT, which starts when both directions are closed. */
  lingersUntil?: Micros;
}

function whole(value: number, field: string): number {
  return wholeNumber(value, `stream.${field}`);
}

/**
 * Validates the options and applies defaults.
 * @throws ConfigError if an option is invalid.
 */
export function readStreamOptions(options: StreamOptions = {}): StreamSettings {
  checkOptions(options, STREAM_OPTIONS, 'stream');
  const minTimeout = parsePeriod(options.minTimeout ?? '200ms', 'stream.minTimeout');
  const maxTimeout = parseDuration(options.maxTimeout ?? '60s', 'stream.maxTimeout');
  if (maxTimeout < minTimeout)
    throw new ConfigError('stream.maxTimeout', options.maxTimeout, `at least minTimeout, ${minTimeout} µs`);
  const initialTimeout = parsePeriod(options.initialTimeout ?? '1s', 'stream.initialTimeout');
  const { ackEvery = 1 } = options;
  if (ackEvery !== 1 && ackEvery !== 2) throw new ConfigError('stream.ackEvery', ackEvery, '1 or 2');
  return {
    initialTimeout,
    minTimeout,
    maxTimeout,
    retries: whole(options.retries ?? 8, 'retries'),
    window: whole(options.window ?? 1024, 'window'),
    initialWindow: whole(options.initialWindow ?? 10, 'initialWindow'),
    ackEvery,
    holds: options.receiveBuffer === undefined ? undefined : whole(options.receiveBuffer, 'receiveBuffer'),
    linger: parsePeriod(options.linger ?? '60s', 'stream.linger'),
  };
}

/**
 * An ordered, reliable stream over datagrams, modelled on TCP (RFC 9293, with Reno congestion control and NewReno
 * recovery).
 *
 * Guarantees within one connection: messages are delivered in order, without gaps or duplicates, even if the network
 * drops, duplicates, delays or reorders segments. Either everything written eventually arrives, or the connection is
 * reset. Messages written before a reset may or may not have arrived, and the next connection starts afresh. A lost
 * message delays all later ones (head-of-line blocking).
 *
 * The three-way handshake proves to each side that the other is currently there: a stale SYN from an old connection is
 * answered with a sequence number that is never acknowledged. A restarted node responds to segments of an unknown
 * connection with a reset, which tells the peer that the connection is gone.
 *
 * With `receiveBuffer`, a slow receiver blocks the sender instead of losing messages. `close` ends one direction. When
 * both are closed, the end that closed first keeps responding to late segments for a while (TIME-WAIT), because its
 * last acknowledgement may have been lost.
 *
 * Simplifications: sequence numbers count messages of one segment each instead of bytes, and do not wrap. Without
 * `receiveBuffer`, the receive window is fixed. There are no selective acknowledgements. The round-trip time is
 * measured for one segment at a time.
 */
import { copyOf, type Context, type Micros } from '../../sim/index.ts';
import { acknowledged, updatePeerWindow, persisted, timedOut, transmit } from './stream-sending.ts';
import {
  readStreamOptions,
  type Segment,
  type StreamOptions,
  type StreamRef,
  type StreamSettings,
  type StreamState,
} from './stream-state.ts';

/** The fields that an actor with streams keeps in its state. Streams are keyed by peer and connection. */
export interface HasStreams {
  streams: Map<string, StreamState>;
  /**
   * The connections in TIME-WAIT, in order of expiry. They are kept separately because there can be thousands, too many
   * to scan on every event.
   */
  lingering?: Map<string, StreamState>;
}

/** An event that a stream reports to the application. */
export interface StreamEvent {
  /**
   * `readable` means that the receive buffer has a message to read. `closed` means that the peer has finished sending.
   */
  readonly kind: 'opened' | 'message' | 'readable' | 'closed' | 'reset';
  readonly key: string;
  readonly from: StreamRef;
  readonly connection: number;
  readonly payload?: unknown;
}

/** The name of the timer that the actor must define, and that must call `StreamHost.due`. */
export const STREAM_TIMER = 'stream';

const ACK_DELAY = 40_000 as Micros;

const keyOf = (peer: StreamRef, connection: number): string => `${peer.id}/${connection}`;

/**
 * Manages one node's TCP-like reliable streams, with congestion control and backpressure. It holds only configuration;
 * connections are stored in the actor's state.
 */
export class StreamHost<S extends HasStreams> {
  private readonly settings: StreamSettings;

  /** @throws ConfigError if an option is invalid. */
  constructor(options?: StreamOptions) {
    this.settings = readStreamOptions(options);
  }

  /** Opens a connection and returns its key. Messages can be written immediately. */
  connect(state: S, to: StreamRef, ctx: Context<S>): string {
    const connection = ctx.random.uint32();
    const stream = this.open(to, connection, 'syn-sent', 0, ctx);
    const key = keyOf(to, connection);
    state.streams.set(key, stream);
    this.handshake(stream, ctx);
    this.arm(state, ctx);
    return key;
  }

  /** Writes a message. Returns false if the connection no longer exists or is closed for writing. */
  write(state: S, key: string, payload: unknown, ctx: Context<S>): boolean {
    const stream = state.streams.get(key);
    if (stream === undefined || stream.fin !== undefined) return false;
    stream.buffer.push(payload);
    transmit(stream, this.settings, ctx.clock.monotonic, this.emitter(stream, ctx));
    this.arm(state, ctx);
    return true;
  }

  /**
   * Closes the sending direction. Messages already written are still delivered, and the peer can keep sending until it
   * closes too.
   */
  close(state: S, key: string, ctx: Context<S>): void {
    const stream = state.streams.get(key);
    if (stream === undefined || stream.fin !== undefined) return;
    // Before the connection is established, the SYN still occupies one unacknowledged sequence number.
    const first = stream.phase === 'established' ? stream.unacknowledged : stream.unacknowledged + 1;
    stream.fin = first + stream.buffer.length;
    if (stream.expected > (stream.peerFin ?? Infinity)) stream.closedLast = true;
    stream.buffer.push(null);
    transmit(stream, this.settings, ctx.clock.monotonic, this.emitter(stream, ctx));
    this.arm(state, ctx);
  }

  /**
   * Takes the next message from the receive buffer (see `receiveBuffer`). Returns it in a one-element array, or
   * undefined if there is none.
   */
  read(state: S, key: string, ctx: Context<S>): readonly [message: unknown] | undefined {
    const stream = this.find(state, key);
    const { inbox = [] } = stream ?? {};
    if (stream === undefined || inbox.length === 0) return undefined;
    const wasFull = inbox.length >= (this.settings.holds ?? Infinity);
    const message = copyOf(inbox.shift());
    if (wasFull) this.acknowledge(stream, ctx);
    this.arm(state, ctx);
    return [message];
  }

  /** Handles an incoming segment and returns the events for the application. */
  received(state: S, from: StreamRef, segment: Segment, ctx: Context<S>): StreamEvent[] {
    const key = keyOf(from, segment.connection);
    let stream = this.find(state, key);
    if (stream === undefined) {
      if (segment.kind === 'reset') return [];
      if (segment.kind !== 'syn') {
        this.refuse(from, segment.connection, ctx);
        return [];
      }
      stream = this.open(from, segment.connection, 'syn-received', segment.sequence + 1, ctx);
      state.streams.set(key, stream);
    }
    const events = this.handle(state, key, stream, segment, ctx);
    this.finish(state, key, stream, ctx);
    this.arm(state, ctx);
    return events;
  }

  private find({ streams, lingering }: S, key: string): StreamState | undefined {
    return streams.get(key) ?? lingering?.get(key);
  }

  /** Handles the stream timer: sends delayed acknowledgements, retransmits and expires connections. */
  due(state: S, ctx: Context<S>): StreamEvent[] {
    const now = ctx.clock.monotonic;
    const events: StreamEvent[] = [];
    for (const [key, stream] of Array.from(state.streams)) {
      if (stream.ackAt !== undefined && stream.ackAt <= now) this.acknowledge(stream, ctx);
      if (stream.retransmitAt === undefined || stream.retransmitAt > now) continue;
      const hasCapacity = stream.room !== 0;
      if (hasCapacity) timedOut(stream, this.settings);
      else persisted(stream, this.settings);
      if (stream.retries > this.settings.retries) {
        this.refuse(stream.peer, stream.connection, ctx);
        events.push(this.reset(state, key, stream));
      } else if (stream.phase === 'established')
        transmit(stream, this.settings, now, this.emitter(stream, ctx), !hasCapacity);
      else this.handshake(stream, ctx);
    }
    for (const [key, stream] of state.lingering ?? []) {
      if ((stream.lingersUntil as Micros) > now) break;
      if (stream.inbox === undefined || stream.inbox.length === 0) state.lingering?.delete(key);
      else this.linger(state, key, stream, now);
    }
    this.arm(state, ctx);
    return events;
  }

  private open(
    peer: StreamRef,
    connection: number,
    phase: StreamState['phase'],
    expected: number,
    ctx: Context<S>,
  ): StreamState {
    const initial = ctx.random.uint32();
    const { initialWindow, initialTimeout } = this.settings;
    return {
      peer: copyOf(peer),
      connection,
      phase,
      unacknowledged: initial,
      next: initial,
      highest: initial + 1,
      buffer: [],
      congestionWindow: initialWindow,
      slowStartThreshold: Infinity,
      duplicateAcks: 0,
      recovery: undefined,
      lossEnd: 0,
      smoothedRoundTrip: 0,
      roundTripVariation: 0,
      timeout: initialTimeout,
      timed: undefined,
      retries: 0,
      retransmitAt: undefined,
      expected,
      early: new Map(),
      owedAcks: 0,
      ackAt: undefined,
    };
  }

  private handle(state: S, key: string, stream: StreamState, segment: Segment, ctx: Context<S>): StreamEvent[] {
    // Ignore resets in TIME-WAIT: they only mean that the peer has closed the connection too (RFC 1337).
    if (segment.kind === 'reset') return stream.lingersUntil === undefined ? [this.reset(state, key, stream)] : [];
    if (segment.room !== undefined && stream.phase !== 'established') stream.room = segment.room;
    if (segment.kind === 'syn') {
      // A repeated SYN means that the SYN-ACK was lost. On an established connection, it is just a duplicate.
      if (stream.phase === 'syn-received') this.handshake(stream, ctx);
      return [];
    }
    if (stream.phase !== 'established') {
      const confirms = segment.acknowledged === stream.unacknowledged + 1;
      const isDue = (stream.phase === 'syn-sent') === (segment.kind === 'syn-ack');
      if (!confirms || !isDue) {
        if (stream.phase === 'syn-received') state.streams.delete(key);
        this.refuse(stream.peer, stream.connection, ctx);
        return [];
      }
      this.establish(stream, segment, ctx);
      const opened = { kind: 'opened', key, from: copyOf(stream.peer), connection: stream.connection } as const;
      return [opened, ...this.take(key, stream, segment, ctx)];
    }
    if (segment.kind === 'syn-ack') {
      // The third message of the handshake was lost.
      this.acknowledge(stream, ctx);
      return [];
    }
    return this.take(key, stream, segment, ctx);
  }

  private establish(stream: StreamState, segment: Segment, ctx: Context<S>): void {
    if (segment.kind === 'syn-ack') stream.expected = segment.sequence + 1;
    stream.phase = 'established';
    stream.unacknowledged++;
    stream.next = stream.unacknowledged;
    stream.retransmitAt = undefined;
    stream.retries = 0;
    if (segment.kind !== 'syn-ack') return;
    this.acknowledge(stream, ctx);
    transmit(stream, this.settings, ctx.clock.monotonic, this.emitter(stream, ctx));
  }

  /** Handles a segment on an established connection. */
  private take(key: string, stream: StreamState, segment: Segment, ctx: Context<S>): StreamEvent[] {
    const now = ctx.clock.monotonic;
    const emit = this.emitter(stream, ctx);
    // A window update or a response to a zero-window probe is not a duplicate acknowledgement (RFC 5681, 2).
    const mayBeDuplicate = segment.kind === 'ack' && segment.room === stream.room && stream.room !== 0;
    acknowledged(stream, this.settings, segment.acknowledged, mayBeDuplicate, now, emit);
    if (segment.room !== undefined && segment.acknowledged === stream.unacknowledged)
      updatePeerWindow(stream, segment.room);
    transmit(stream, this.settings, now, emit);
    if (segment.kind !== 'data') return [];
    const { sequence, payload } = segment;
    const events: StreamEvent[] = [];
    const inOrder = sequence === stream.expected;
    if (sequence >= stream.expected && sequence < stream.expected + (this.capacityAt(stream) ?? this.settings.window)) {
      stream.early.set(sequence, payload);
      if (segment.fin === true) stream.peerFin = sequence;
    }
    while (stream.early.has(stream.expected)) {
      const ready = stream.early.get(stream.expected);
      stream.early.delete(stream.expected);
      events.push(...this.deliver(key, stream, stream.expected++, ready));
    }
    stream.owedAcks++;
    const mayWait = inOrder && stream.early.size === 0 && stream.owedAcks < this.settings.ackEvery;
    if (mayWait) stream.ackAt ??= now + ACK_DELAY;
    else this.acknowledge(stream, ctx);
    return events;
  }

  /** Delivers a message to the application, or puts it in the receive buffer. */
  private deliver(key: string, stream: StreamState, sequence: number, payload: unknown): StreamEvent[] {
    const about = { key, from: copyOf(stream.peer), connection: stream.connection };
    if (sequence === stream.peerFin) return [{ kind: 'closed', ...about }];
    if (this.settings.holds === undefined) return [{ kind: 'message', ...about, payload: copyOf(payload) }];
    const inbox = (stream.inbox ??= []);
    inbox.push(payload);
    return inbox.length === 1 ? [{ kind: 'readable', ...about }] : [];
  }

  /** Returns the free space in the receive buffer, or undefined if flow control is off. */
  private capacityAt({ inbox = [] }: StreamState): number | undefined {
    const { holds } = this.settings;
    return holds === undefined ? undefined : Math.max(0, holds - inbox.length);
  }

  /**
   * Finishes a connection once both directions are closed. The end that closed last knows from the acknowledgement of
   * its FIN that everything arrived. The other end cannot know whether its final acknowledgement arrived, so it enters
   * TIME-WAIT.
   */
  private finish(state: S, key: string, stream: StreamState, ctx: Context<S>): void {
    const { fin = Infinity, peerFin = Infinity, unacknowledged, expected, inbox = [], closedLast } = stream;
    if (unacknowledged <= fin || expected <= peerFin) return;
    // The final FIN is acknowledged without delay.
    if (stream.ackAt !== undefined) this.acknowledge(stream, ctx);
    state.streams.delete(key);
    if (closedLast === true && inbox.length === 0) state.lingering?.delete(key);
    else this.linger(state, key, stream, ctx.clock.monotonic);
  }

  private linger(state: S, key: string, stream: StreamState, now: Micros): void {
    stream.lingersUntil = now + this.settings.linger;
    const lingering = (state.lingering ??= new Map());
    lingering.delete(key);
    lingering.set(key, stream);
  }

  private reset(state: S, key: string, { peer, connection }: StreamState): StreamEvent {
    state.streams.delete(key);
    return { kind: 'reset', key, from: copyOf(peer), connection };
  }

  private handshake(stream: StreamState, ctx: Context<S>): void {
    const { connection, phase, unacknowledged, expected } = stream;
    const kind = phase === 'syn-sent' ? 'syn' : 'syn-ack';
    this.emitter(stream, ctx)({ kind, connection, sequence: unacknowledged, acknowledged: expected });
    stream.retransmitAt = ctx.clock.monotonic + stream.timeout;
  }

  private acknowledge(stream: StreamState, ctx: Context<S>): void {
    stream.owedAcks = 0;
    stream.ackAt = undefined;
    const { connection, next, expected } = stream;
    this.emitter(stream, ctx)({ kind: 'ack', connection, sequence: next, acknowledged: expected });
  }

  private refuse(to: StreamRef, connection: number, ctx: Context<S>): void {
    const segment: Segment = { kind: 'reset', connection, sequence: 0, acknowledged: 0 };
    ctx.send(copyOf(to), 'segment', { from: ctx.self as StreamRef, segment }, { sizeBytes: 40 });
  }

  private emitter(stream: StreamState, ctx: Context<S>): (segment: Segment) => void {
    const peer = copyOf(stream.peer);
    return (plain) => {
      const room = this.capacityAt(stream);
      const segment = room === undefined ? plain : { ...plain, room };
      const sizeBytes = segment.kind === 'data' ? 1500 : 40;
      ctx.send(peer, 'segment', { from: ctx.self as StreamRef, segment }, { sizeBytes });
    };
  }

  /** Sets the single timer for all streams to their earliest deadline. */
  private arm(state: S, ctx: Context<S>): void {
    const [oldest] = state.lingering?.values() ?? [];
    let first = oldest?.lingersUntil ?? Infinity;
    for (const { retransmitAt = Infinity, ackAt = Infinity } of state.streams.values())
      first = Math.min(first, retransmitAt, ackAt);
    if (first === Infinity) ctx.cancelTimer(STREAM_TIMER);
    else ctx.setTimer(STREAM_TIMER, Math.max(1, first - ctx.clock.monotonic));
  }
}

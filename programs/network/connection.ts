/**
 * One end of a TCP connection, with Linux's default values: sequence numbers, acknowledgements, windows, retransmission
 * with exponential backoff, and resets. Segments can be lost, duplicated, delayed or reordered like any simulated
 * message.
 *
 * Keep-alive probes are not modelled. Neither is congestion control, because links have a fixed bandwidth and no
 * routers.
 */
import type { Task } from '../realm/event-loop.ts';
import type { Network } from './network.ts';
import type { Segment, SegmentKind } from './segment.ts';

/** The maximum segment size, as with segmentation offload. */
const MOST_IN_SEGMENT = 64 * 1024;
export const SEND_BUFFER = 4 * 1024 * 1024;
const RECEIVE_BUFFER = 6 * 1024 * 1024;
/** This fixed limit replaces congestion control. */
const MOST_IN_FLIGHT = 1024 * 1024;
/** tcp_syn_retries: an unanswered attempt ends after 127 s. */
const OPENING = { first: 1_000_000, retries: 6 };
/** tcp_retries2: a connection without acknowledgements fails after about 15 minutes. */
const OPEN = { first: 200_000, retries: 15 };
const LONGEST_WAIT = 120_000_000;

export type Failure = 'refused' | 'reset' | 'timeout';

/** The program's socket, which receives the events of a connection. */
export interface Reader {
  readonly isReading: boolean;
  opened(): void;
  received(text: string): void;
  /** The peer has closed its side of the connection. */
  ended(): void;
  failed(failure: Failure, wasOpening: boolean): void;
  /** The peer has acknowledged this many bytes in total. */
  acknowledged(bytes: number): void;
}

/** An unacknowledged segment. If `data` is undefined it is the FIN, which counts as one byte. */
interface Piece {
  readonly seq: number;
  readonly data: string | undefined;
}

const lengthOf = (data: string | undefined): number => data?.length ?? 1;

export interface Ends {
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
}

export type ConnectionState = 'connecting' | 'accepting' | 'open' | 'closed';

/** The connections of one machine. */
export interface ConnectionTable {
  readonly all: Map<string, Connection>;
  /** The connections that must send an acknowledgement at the end of the turn. */
  readonly owing: Set<Connection>;
  /** Whether a connection has been opened or closed. */
  hasChanged: boolean;
}

export const keyOf = ({ port, peer, peerPort }: Ends): string => `${port} ${peer} ${peerPort}`;

export class Connection implements Ends {
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
  state: ConnectionState;
  /** Absent once the program has closed the socket. */
  reader: Reader | undefined;
  /** The number of bytes that the program has written. */
  taken = 0;
  /** The number of written bytes that the peer has not acknowledged. */
  queued = 0;

  private readonly network: Network;
  private readonly table: ConnectionTable;
  /** The data that has not been sent. Undefined marks the FIN. */
  private readonly unsent: (string | undefined)[] = [];
  private readonly flying: Piece[] = [];
  private nextSeq = 0;
  private ackedSeq = 0;
  private peerWindow = RECEIVE_BUFFER;
  private tries = 0;
  private retry: Task | undefined;

  private expected = 0;
  private readonly early = new Map<number, Segment>();
  /** The data that the program has not read. Undefined marks the FIN. */
  private readonly inbox: (string | undefined)[] = [];
  private unread = 0;
  private peerEnded = false;
  private ownEnded = false;

  constructor(network: Network, ends: Ends, state: ConnectionState, table: ConnectionTable) {
    this.network = network;
    this.port = ends.port;
    this.peer = ends.peer;
    this.peerPort = ends.peerPort;
    this.state = state;
    this.table = table;
    table.all.set(keyOf(ends), this);
    table.hasChanged = true;
    this.say(state === 'connecting' ? 'connect' : 'accept');
    this.watch();
  }

  // Calls from the program.

  /** Sends a latin1 string, one character per byte. */
  write(bytes: string): void {
    for (let at = 0; at < bytes.length; at += MOST_IN_SEGMENT) this.unsent.push(bytes.slice(at, at + MOST_IN_SEGMENT));
    this.taken += bytes.length;
    this.queued += bytes.length;
    this.pump();
  }

  /** Closes the sending side. */
  end(): void {
    if (this.ownEnded) return;
    this.ownEnded = true;
    this.unsent.push(undefined);
    this.pump();
  }

  /** Closes the socket. The connection stays until all data has been sent. */
  close(): void {
    this.reader = undefined;
    if (this.state === 'closed') return;
    if (this.state !== 'open') this.over();
    else if (this.unread > 0) this.reset();
    else this.end();
    this.leaveIfDone();
  }

  reset(): void {
    if (this.state === 'closed') return;
    this.say('reset');
    this.over();
  }

  /** Delivers the received data while the program is reading. */
  deliver(): void {
    while (this.reader?.isReading === true && this.inbox.length > 0) {
      const next = this.inbox.shift();
      if (next === undefined) {
        this.reader.ended();
        continue;
      }
      // Send a window update if more than half of the receive buffer was in use.
      if (this.unread > RECEIVE_BUFFER / 2) this.table.owing.add(this);
      this.unread -= next.length;
      this.reader.received(next);
    }
  }

  /** At the end of a turn, sends an acknowledgement unless a data segment has carried it. */
  settle(): void {
    if (this.table.owing.has(this) && this.state === 'open') this.say('ack');
  }

  // Segments from the peer.

  receive(segment: Segment): void {
    const { kind } = segment;
    if (kind === 'reset') return this.fail(this.state === 'connecting' ? 'refused' : 'reset');
    // The response to the first connect was lost.
    if (kind === 'connect') return this.say('accept');
    if (this.state === 'connecting' && kind !== 'accept') return;
    if (this.state === 'open' && kind === 'accept') return this.say('ack');
    if (this.state !== 'open') this.open();
    if (kind === 'accept') this.say('ack');
    this.acknowledge(segment);
    if (kind === 'data' || kind === 'end') this.take(segment);
  }

  private open(): void {
    this.state = 'open';
    this.quiet();
    this.reader?.opened();
  }

  private acknowledge({ ack = 0, window = RECEIVE_BUFFER }: Segment): void {
    this.peerWindow = window;
    if (ack > this.ackedSeq) {
      this.ackedSeq = ack;
      this.quiet();
      while (this.flying.length > 0) {
        const first = this.flying[0] as Piece;
        if (first.seq + lengthOf(first.data) > ack) break;
        this.flying.shift();
        this.queued -= first.data?.length ?? 0;
      }
      this.reader?.acknowledged(this.taken - this.queued);
    }
    this.pump();
    this.leaveIfDone();
  }

  private take(segment: Segment): void {
    const { kind, seq = 0 } = segment;
    if (this.reader === undefined && kind === 'data' && seq >= this.expected) return this.reset();
    this.table.owing.add(this);
    if (seq >= this.expected) this.early.set(seq, segment);
    for (let next = this.early.get(this.expected); next !== undefined; next = this.early.get(this.expected)) {
      this.early.delete(this.expected);
      this.expected += lengthOf(next.data);
      this.unread += next.data?.length ?? 0;
      this.peerEnded ||= next.kind === 'end';
      this.inbox.push(next.data);
    }
    this.deliver();
    this.leaveIfDone();
  }

  // Sending.

  private say(kind: SegmentKind, piece?: Piece): void {
    this.table.owing.delete(this);
    const window = Math.max(0, RECEIVE_BUFFER - this.unread);
    const { port: from, peerPort: to, expected: ack } = this;
    const segment: { -readonly [K in keyof Segment]: Segment[K] } = {
      source: this.network.address,
      kind,
      from,
      to,
      ack,
      window,
    };
    if (piece?.data !== undefined) segment.data = piece.data;
    if (piece !== undefined) segment.seq = piece.seq;
    this.network.transmit(this.peer, segment);
  }

  private pump(): void {
    if (this.state !== 'open') return;
    while (this.unsent.length > 0) {
      const next = this.unsent[0];
      const room = Math.min(MOST_IN_FLIGHT, this.peerWindow) - (this.nextSeq - this.ackedSeq);
      // One segment is sent even into a closed window, and is retransmitted until the window opens.
      if (lengthOf(next) > room && this.flying.length > 0) break;
      this.unsent.shift();
      const piece = { data: next, seq: this.nextSeq };
      this.nextSeq += lengthOf(next);
      this.flying.push(piece);
      this.sayPiece(piece);
    }
    this.watch();
  }

  private sayPiece(piece: Piece): void {
    this.say(piece.data === undefined ? 'end' : 'data', piece);
  }

  /** Starts the retransmission timer if a segment is unacknowledged. */
  private watch(): void {
    if (this.state === 'closed' || this.retry !== undefined) return;
    const opening = this.state !== 'open';
    if (!opening && this.flying.length === 0) return;
    const { first, retries } = opening ? OPENING : OPEN;
    const wait = Math.min(LONGEST_WAIT, first * 2 ** this.tries);
    this.retry = this.network.loop.after(wait, () => {
      this.retry = undefined;
      if (++this.tries > retries) return this.fail('timeout');
      if (this.state === 'connecting') this.say('connect');
      else if (this.state === 'accepting') this.say('accept');
      else if (this.flying[0] !== undefined) this.sayPiece(this.flying[0]);
      this.watch();
    });
  }

  private quiet(): void {
    this.tries = 0;
    this.network.loop.cancel(this.retry);
    this.retry = undefined;
  }

  // Closing.

  private fail(failure: Failure): void {
    const wasOpening = this.state === 'connecting';
    const { reader } = this;
    this.over();
    this.inbox.length = 0;
    reader?.failed(failure, wasOpening);
  }

  private leaveIfDone(): void {
    const isSent = this.ownEnded && this.unsent.length === 0 && this.flying.length === 0;
    if (this.reader === undefined && isSent && this.peerEnded && this.state === 'open') {
      this.settle();
      this.over();
    }
  }

  private over(): void {
    this.state = 'closed';
    this.quiet();
    this.table.owing.delete(this);
    this.table.hasChanged = true;
    const key = keyOf(this);
    if (this.table.all.get(key) === this) this.table.all.delete(key);
  }
}

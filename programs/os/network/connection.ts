/**
 * One end of a TCP connection, with Linux's default values: sequence numbers, acknowledgements, flow control,
 * Nagle's algorithm, retransmission with exponential backoff, keep-alive and resets. Segments can be lost, duplicated,
 * delayed or reordered like any simulated message.
 *
 * Congestion control is not modelled, because links have a fixed bandwidth and no routers.
 */
import { uv } from '../base/linux.ts';
import type { Task } from '../base/event-loop.ts';
import type { Ends } from './address.ts';
import { ByteQueue } from './byte-queue.ts';
import { DelayedAck } from './delayed-ack.ts';
import { Inbox } from './inbox.ts';
import { KeepAlive, type Probed, type Probing } from './keep-alive.ts';
import { LossRecovery, type Piece, type Sender } from './loss-recovery.ts';
import type { ByteStream, Network, Tap } from './network.ts';
import { MSS, type Draft, type Segment, type SegmentKind } from './segment.ts';
import * as defaults from './tcp-defaults.ts';
import { ConnectionUsage } from './usage.ts';

const lengthOf = (data: string | undefined): number => data?.length ?? 1;

/** What a connection needs of its machine's TCP stack. */
export interface ConnectionTable {
  readonly network: Network;
  /** The connections that must send an acknowledgement at the end of the turn. */
  readonly owing: Set<Connection>;
  /** `lastAck` is given after an orderly close, for repeating the last acknowledgement. */
  remove(connection: Connection, lastAck?: number): void;
}

export class Connection implements Ends, ByteStream, Probed, Sender {
  readonly address: string;
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
  readonly isLocal: boolean;
  readonly tag: number;
  readonly tap: Tap | undefined;
  readonly usage: ConnectionUsage;
  /** Absent until the peer has responded. */
  peerTag: number | undefined;
  state: 'connecting' | 'accepting' | 'open' | 'closed';
  onReady: (() => void) | undefined;
  userTimeout = 0;
  readonly flying: Piece[] = [];

  private readonly network: Network;
  private readonly table: ConnectionTable;
  private error = 0;
  /** Whether the program has closed the socket. */
  private isOrphan = false;
  keepAlive: KeepAlive | undefined;
  /** The timer for retransmission, window probes or FIN_WAIT2. */
  private timer: Task | undefined;
  /** The number of times that the timer has expired since the last progress, and since the last segment. */
  private backoff = 0;
  private unanswered = 0;
  /** When the timer was last started without backoff. */
  private waitingSince = 0;
  private readonly recovery: LossRecovery | undefined;

  private readonly unsent = new ByteQueue();
  private fin: 'no' | 'queued' | 'sent' = 'no';
  private nextSeq = 0;
  private ackedSeq = 0;
  /** The end of the peer's window. It never moves back, so reordering does not affect it. */
  private sendLimit = defaults.RECEIVE_BUFFER;
  /** The end of the data that was in flight at the last retransmission timeout, if there is no `recovery`. */
  private recoverySeq = 0;
  private usesNagle = true;
  /** The end of the last packet that was not full. */
  private partialSeq = 0;

  private expected = 0;
  private readonly early = new Map<number, Segment>();
  private readonly inbox: Inbox;
  /** The end of the window that was last announced to the peer. */
  private receiveLimit = defaults.RECEIVE_BUFFER;
  private peerEnded = false;
  /** Whether a fault has closed the connection at this end. */
  private isShut = false;
  private delayedAck: DelayedAck | undefined;
  /** The fields of the same names for the next segment. */
  private sack: number | undefined;
  private echo: number | undefined;

  /** Sends the first segment: the response to a connection request if `peerTag` is given, and otherwise a request. */
  constructor(table: ConnectionTable, ends: Ends, tag: number, peerTag?: number) {
    this.table = table;
    this.network = table.network;
    this.inbox = new Inbox(this.network.loop, this);
    this.address = ends.address;
    this.port = ends.port;
    this.peer = ends.peer;
    this.peerPort = ends.peerPort;
    this.isLocal = this.network.isOwn(ends.peer);
    this.tag = tag;
    this.peerTag = peerTag;
    this.usage = new ConnectionUsage(peerTag === undefined, this.network.now());
    this.tap = this.isLocal ? undefined : this.network.watcher?.tap(this);
    this.state = peerTag === undefined ? 'connecting' : 'accepting';
    if (!this.isLocal) this.recovery = new LossRecovery(this.network.loop, this);
    this.retransmit();
    this.startTimer();
  }

  get isInUse(): boolean {
    return this.state === 'open' && !this.isOrphan && !this.peerEnded && !this.isShut;
  }

  /** Whether retransmission or keep-alive will notice that the peer is gone. */
  get detectsDeadPeer(): boolean {
    return !this.isIdle || this.keepAlive?.isPrompt === true;
  }

  // Calls from the program.

  get isConnecting(): boolean {
    return this.state === 'connecting';
  }

  get isReadable(): boolean {
    const { size, withheld } = this.inbox;
    if (withheld > 0) return size > withheld;
    return size > 0 || this.peerEnded || this.isShut || this.state === 'closed';
  }

  get isWritable(): boolean {
    return this.state === 'closed' || this.fin !== 'no' || (this.state === 'open' && this.sendSpace > 0);
  }

  private get sendSpace(): number {
    return defaults.SEND_BUFFER - this.unsent.size - (this.nextSeq - this.ackedSeq);
  }

  /** As on Linux, data that arrived before a reset can still be read. */
  read(limit: number): string | number {
    if (this.inbox.size === 0) {
      const error = (this.peerEnded || this.isShut ? 0 : this.takeError()) || uv('EOF');
      this.tap?.failed?.(error);
      return error;
    }
    const bytes = this.inbox.take(Math.min(limit, this.inbox.size - this.inbox.withheld));
    const announced = this.receiveLimit - this.expected;
    const growth = defaults.RECEIVE_BUFFER - this.inbox.size - announced;
    if (announced < defaults.RECEIVE_BUFFER / 2 && growth >= defaults.MAX_SEGMENT && !this.peerEnded)
      this.table.owing.add(this);
    return bytes;
  }

  write(bytes: string): number {
    if (this.state === 'closed' || this.fin !== 'no') return this.takeError() || uv('EPIPE');
    const accepted = bytes.slice(0, this.sendSpace);
    this.unsent.push(accepted);
    this.usage.wrote(accepted, this.network.now());
    this.pump();
    this.network.flush();
    return accepted.length;
  }

  takeError(): number {
    const { error } = this;
    this.error = 0;
    if (error !== 0) this.tap?.failed?.(error);
    return error;
  }

  end(): void {
    if (this.fin === 'no') this.fin = 'queued';
    this.pump();
    this.network.flush();
  }

  /** The connection stays until the peer has acknowledged all data. Unread data causes a reset instead. */
  close(): void {
    this.tap?.closed();
    this.onReady = undefined;
    this.isOrphan = true;
    this.keepAlive?.stop();
    if (this.state !== 'open') return this.remove();
    if (this.inbox.size > 0) return this.reset();
    this.end();
    this.removeIfDone();
    this.network.flush();
  }

  reset(): void {
    this.tap?.closed();
    this.onReady = undefined;
    if (this.state === 'open' || this.state === 'accepting') this.send('reset', { seq: this.nextSeq, data: undefined });
    this.remove();
    this.network.flush();
  }

  setKeepAlive(isEnabled: boolean, seconds: number, probing?: Probing): void {
    // A peer on the same machine cannot disappear without a reset.
    if (this.isLocal || this.state === 'closed') return;
    if (isEnabled) (this.keepAlive ??= new KeepAlive(this.network.loop, this)).start(seconds, probing);
    else this.keepAlive?.stop();
  }

  /** TCP_NODELAY. Enabling it sends the data that is held back. */
  setNoDelay(isEnabled: boolean): void {
    this.usesNagle = !isEnabled;
    if (this.unsent.size === 0) return;
    this.pump();
    this.network.flush();
  }

  /** Exempts the next write from Nagle's algorithm. */
  joinWrites(): void {
    this.partialSeq = 0;
  }

  /** TCP_USER_TIMEOUT: how long data may stay unacknowledged or unsent, in microseconds. 0 restores the default. */
  setUserTimeout(timeout: number): void {
    this.userTimeout = timeout;
  }

  // Segments from the peer.

  receive(segment: Segment): void {
    const { kind } = segment;
    if (kind === 'reset') return this.receiveReset(segment);
    // The response to the first request was lost.
    if (kind === 'connect') return this.state === 'accepting' ? this.send('accept') : undefined;
    if (this.state === 'connecting' && kind !== 'accept') return;
    // A peer in TIME_WAIT acknowledges its old data if a late duplicate of its request has created this end (RFC 9293).
    if (this.state === 'accepting' && (segment.ack ?? 0) > 0) return;
    if (this.state !== 'open') {
      this.state = 'open';
      this.peerTag = segment.tag;
      this.tap?.opened?.();
      if (this.backoff === 0) this.recovery?.measure(this.waitingSince);
      this.stopTimer();
    }
    this.unanswered = 0;
    this.keepAlive?.heard();
    this.echo = segment.stamp ?? this.echo;
    if (kind === 'accept' || segment.isProbe) this.table.owing.add(this);
    if (kind === 'data' || kind === 'end') this.take(segment);
    this.acknowledge(segment);
    this.removeIfDone();
    this.onReady?.();
  }

  /** A reset that has overtaken data gets a challenge acknowledgement (RFC 5961), to which the peer responds with another. */
  private receiveReset({ seq = 0 }: Segment): void {
    if (this.state === 'connecting') this.fail(uv('ECONNREFUSED'));
    else if (seq > this.expected) this.send('ack');
    else this.fail(uv(this.peerEnded ? 'EPIPE' : 'ECONNRESET'));
  }

  private acknowledge(segment: Segment): void {
    const { ack = 0, window = 0 } = segment;
    if (this.state === 'closed') return;
    const { flying } = this;
    const limit = Math.max(this.sendLimit, ack + window);
    if (ack > this.ackedSeq || (limit > this.sendLimit && flying.length === 0)) this.stopTimer();
    this.sendLimit = limit;
    if (ack > this.ackedSeq) {
      this.ackedSeq = ack;
      const oldest = flying[0] as Piece;
      while (flying[0] !== undefined && flying[0].seq + lengthOf(flying[0].data) <= ack) flying.shift();
      this.recovery?.advanced(oldest);
      // After a timeout, a partial acknowledgement shows that the next segment was lost as well (RFC 6582).
      if (ack < this.recoverySeq) this.retransmit();
    }
    this.recovery?.heard(segment);
    this.pump();
  }

  private take(segment: Segment): void {
    const { kind, seq = 0 } = segment;
    if (this.isOrphan && kind === 'data' && seq >= this.expected) return this.reset();
    if (this.isShut && kind === 'data' && seq >= this.expected) return this.sever();
    if (!this.delaysAck(segment)) this.table.owing.add(this);
    if (seq < this.expected) return;
    if (seq > this.expected && this.recovery !== undefined) this.sack = seq;
    if (seq > this.expected) return void this.early.set(seq, segment);
    for (let next: Segment | undefined = segment; next !== undefined; next = this.early.get(this.expected)) {
      this.early.delete(this.expected);
      this.usage.received(this.network.now());
      if (next.data === undefined) this.peerEnded = true;
      else if (!this.deliver(next.data)) return;
      this.expected += lengthOf(next.data);
    }
  }

  /** Adds data to the inbox. Returns false if a fault breaks the connection inside it. */
  private deliver(data: string): boolean {
    const split = this.isLocal ? undefined : this.network.split(this.peer, data.length);
    if (split?.reset === true) {
      this.inbox.push(data.slice(0, split.offset));
      this.sever();
      return false;
    }
    const delay = this.network.readDelay();
    if (delay > 0) this.inbox.postpone(delay);
    this.inbox.receive(data, split?.offset ?? data.length);
    return true;
  }

  /** Only a single packet that arrives in order can wait for its acknowledgement. */
  private delaysAck({ usesNagle, seq, data = '' }: Segment): boolean {
    if (usesNagle !== true) return false;
    this.delayedAck ??= new DelayedAck(this.network.loop, () => this.send('ack'));
    return this.delayedAck.delays(seq === this.expected && this.early.size === 0 && data.length <= this.mss);
  }

  // Sending.

  private get mss(): number {
    return this.isLocal ? defaults.LOOPBACK_MSS : MSS;
  }

  /** At the end of a turn, sends an acknowledgement unless another segment has carried it. */
  settle(): void {
    if (this.table.owing.delete(this) && this.state === 'open') this.send('ack');
  }

  get isIdle(): boolean {
    return this.state === 'open' && this.flying.length === 0 && this.unsent.size === 0;
  }

  probe(stamp?: number): void {
    this.send('ack', undefined, stamp, true);
  }

  private send(kind: SegmentKind, piece?: Pick<Piece, 'seq' | 'data'>, stamp?: number, isProbe = false): void {
    this.delayedAck?.sent(kind === 'data');
    this.table.owing.delete(this);
    const { address: source, port: from, peerPort: to, expected: ack, tag } = this;
    const window = defaults.RECEIVE_BUFFER - this.inbox.size;
    const segment: Draft = { source, kind, from, to, ack, window, tag };
    this.receiveLimit = ack + window;
    if (this.peerTag !== undefined) segment.peerTag = this.peerTag;
    if (piece !== undefined) segment.seq = piece.seq;
    if (piece?.data !== undefined) segment.data = piece.data;
    if (this.isLocal) segment.target = this.peer;
    if (isProbe) segment.isProbe = true;
    if (kind === 'data' && this.usesNagle) segment.usesNagle = true;
    if (stamp !== undefined) segment.stamp = stamp;
    if (this.sack !== undefined) segment.sack = this.sack;
    if (this.echo !== undefined) segment.echo = this.echo;
    this.sack = this.echo = undefined;
    this.network.transmit(this.peer, segment);
  }

  private pump(): void {
    if (this.state !== 'open') return;
    // After a timeout, Linux sends nothing new until the retransmission is acknowledged.
    if (this.backoff > 0 && this.flying.length > 0 && this.recovery !== undefined) return;
    const { unsent } = this;
    const limit = Math.min(this.sendLimit, this.ackedSeq + defaults.MAX_IN_FLIGHT);
    while (unsent.size > 0 && this.nextSeq + Math.min(unsent.size, defaults.MAX_SEGMENT) <= limit) {
      const partial = unsent.size > defaults.MAX_SEGMENT ? 0 : unsent.size % this.mss;
      // Nagle's algorithm, in Minshall's variant: at most one partial packet is unacknowledged.
      const held = this.usesNagle && this.partialSeq > this.ackedSeq && this.fin === 'no' ? partial : 0;
      if (held === unsent.size) break;
      this.launch(unsent.take(Math.min(unsent.size - held, defaults.MAX_SEGMENT)));
      if (partial > held) this.partialSeq = this.nextSeq;
    }
    if (this.fin === 'queued' && unsent.size === 0) {
      this.fin = 'sent';
      this.launch(undefined);
    }
    this.startTimer();
  }

  private launch(data: string | undefined): void {
    const stamp = this.recovery?.nextStamp() ?? 0;
    const piece = {
      data,
      seq: this.nextSeq,
      sentAt: this.network.loop.now,
      firstStamp: stamp,
      stamp,
      hasArrived: false,
    };
    this.nextSeq += lengthOf(data);
    this.flying.push(piece);
    this.send(data === undefined ? 'end' : 'data', piece);
    this.recovery?.scheduleProbe();
  }

  resend(piece: Piece): void {
    const stamp = this.recovery?.nextStamp();
    piece.stamp = stamp ?? 0;
    this.send(piece.data === undefined ? 'end' : 'data', piece, stamp);
  }

  /** Repeats the oldest unacknowledged segment. If there is none, the peer's window is closed and gets a probe. */
  private retransmit(): void {
    const [piece] = this.flying;
    if (this.state !== 'open') this.send(this.state === 'connecting' ? 'connect' : 'accept');
    else if (piece === undefined) this.probe();
    else this.resend(piece);
  }

  // Timers.

  private startTimer(): void {
    const { loop } = this.network;
    if (this.timer !== undefined) return;
    if (this.isIdle) {
      if (this.isOrphan) this.timer = loop.after(defaults.FIN_WAIT, () => this.remove());
      return;
    }
    // Within a machine, only a full backlog drops segments.
    if (this.isLocal && !this.isConnecting) return;
    const { first, retries } =
      this.state !== 'open' ? defaults.OPENING : this.isOrphan ? defaults.ORPHANED : defaults.OPEN;
    const { now } = loop;
    if (this.backoff === 0) this.waitingSince = now;
    const left = this.userTimeout === 0 ? Infinity : Math.max(0, this.waitingSince + this.userTimeout - now);
    const wait = Math.min(defaults.LONGEST_WAIT, first * 2 ** this.backoff, left);
    this.timer = loop.after(wait, () => {
      this.timer = undefined;
      // A tail loss probe does not count as a timeout.
      if (this.flying.length === 0 || this.recovery?.takeProbe() !== true) {
        this.backoff++;
        if (left === Infinity ? ++this.unanswered > retries : wait === left) return this.fail(uv('ETIMEDOUT'));
      }
      if (this.recovery === undefined) this.recoverySeq = this.nextSeq;
      this.retransmit();
      this.startTimer();
    });
  }

  private stopTimer(): void {
    this.backoff = 0;
    this.network.loop.cancel(this.timer);
    this.timer = undefined;
  }

  // Closing.

  /** Ends a connection whose keep-alive probes get no response. */
  abort(): void {
    this.send('reset');
    this.fail(uv('ETIMEDOUT'));
  }

  /** Like `injectReset`, but the peer gets a reset too. */
  sever(): void {
    this.send('reset', { seq: this.nextSeq, data: undefined });
    this.injectReset();
  }

  /** Closes the connection as a reset from the network does. The program is notified in a later event. */
  injectReset(): void {
    this.error = uv(this.peerEnded ? 'EPIPE' : 'ECONNRESET');
    this.remove();
    this.network.loop.soon(() => this.onReady?.());
  }

  /** Closes the connection as a proxy does: the program and the peer both read the end of the stream. */
  injectClose(): void {
    this.isShut = true;
    this.end();
    this.network.loop.soon(() => this.onReady?.());
  }

  fail(error: number): void {
    this.error = error;
    this.remove();
    this.onReady?.();
  }

  private removeIfDone(): void {
    if (!this.isIdle || this.fin !== 'sent' || !this.peerEnded) return;
    this.settle();
    this.remove(this.expected);
  }

  private remove(lastAck?: number): void {
    if (this.state === 'closed') return;
    this.state = 'closed';
    this.stopTimer();
    this.recovery?.stop();
    this.delayedAck?.stop();
    this.keepAlive?.stop();
    this.table.owing.delete(this);
    this.table.remove(this, lastAck);
  }
}

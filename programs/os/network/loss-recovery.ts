/**
 * Repairs losses before the retransmission timeout, following RACK-TLP (RFC 8985). A segment is lost if one that was sent
 * later has arrived and a reordering window has passed. If acknowledgements stop, a tail loss probe provokes one.
 *
 * The probe carries no data, because a simulated segment stands for up to 45 packets.
 */
import type { EventLoop, Task } from '../base/event-loop.ts';
import { MSS, type Segment } from './segment.ts';

/** Linux adds two clock ticks to both timers. */
const SLACK = 2_000;

/** An unacknowledged segment. If `data` is undefined it is the FIN, which counts as one byte. */
export interface Piece {
  readonly seq: number;
  readonly data: string | undefined;
  readonly sentAt: number;
  /** The stamps of its first and its latest transmission. */
  readonly firstStamp: number;
  stamp: number;
  hasArrived: boolean;
}

export interface Sender {
  /** The unacknowledged segments, in order. */
  readonly flying: readonly Piece[];
  resend(piece: Piece): void;
  probe(stamp: number): void;
}

export class LossRecovery {
  private readonly loop: EventLoop;
  private readonly sender: Sender;
  /** The smoothed round-trip time in microseconds. */
  private rtt: number | undefined;
  private lastStamp = 0;
  /** The latest transmission that is known to have overtaken others. */
  private delivered = 0;
  private hasProbed = false;
  private probeAt = Infinity;
  private probeTimer: Task | undefined;
  private reorderTimer: Task | undefined;

  constructor(loop: EventLoop, sender: Sender) {
    this.loop = loop;
    this.sender = sender;
  }

  /** Numbers a transmission. */
  nextStamp(): number {
    return ++this.lastStamp;
  }

  measure(sentAt: number): void {
    const sample = this.loop.now - sentAt;
    this.rtt = Math.ceil((7 * (this.rtt ?? sample) + sample) / 8);
  }

  /** Notes that `oldest`, and perhaps more, has been acknowledged. */
  advanced(oldest: Piece): void {
    if (oldest.stamp === oldest.firstStamp) this.measure(oldest.sentAt);
    this.hasProbed = false;
    if (this.sender.flying.length === 0) this.stop();
    else this.scheduleProbe();
  }

  /** Reads what a segment reports beyond its cumulative acknowledgement. */
  heard({ sack, echo = 0 }: Segment): void {
    const piece = sack === undefined ? undefined : this.pieceAt(sack);
    if (piece !== undefined) piece.hasArrived = true;
    const stamp = Math.max(echo, piece?.firstStamp ?? 0);
    if (stamp <= this.delivered || this.sender.flying.length === 0) return;
    this.delivered = stamp;
    this.awaitReordering();
  }

  /** A single packet is probed only at the retransmission timeout, because its acknowledgement may be delayed. */
  scheduleProbe(): void {
    const { flying } = this.sender;
    const isSingle = flying.length === 1 && (flying[0]?.data?.length ?? 0) <= MSS;
    this.probeAt = isSingle || this.hasProbed ? Infinity : this.loop.now + 2 * (this.rtt ?? Infinity) + SLACK;
    this.awaitProbe();
  }

  /** Uses up the one probe that is allowed until the next progress. Returns false if it has been used. */
  takeProbe(): boolean {
    const { hasProbed } = this;
    this.hasProbed = true;
    return !hasProbed;
  }

  stop(): void {
    this.loop.cancel(this.probeTimer);
    this.loop.cancel(this.reorderTimer);
    this.probeTimer = this.reorderTimer = undefined;
  }

  /** A pending timer is not moved, because that would slow down every segment. */
  private awaitProbe(): void {
    if (this.probeAt === Infinity) return;
    this.probeTimer ??= this.loop.after(this.probeAt - this.loop.now, () => {
      this.probeTimer = undefined;
      if (this.loop.now < this.probeAt) this.awaitProbe();
      else if (this.takeProbe()) this.sender.probe(this.nextStamp());
    });
  }

  private awaitReordering(): void {
    const { delivered, sender } = this;
    this.reorderTimer ??= this.loop.after(Math.ceil((this.rtt ?? 0) / 4) + SLACK, () => {
      this.reorderTimer = undefined;
      for (const piece of sender.flying) {
        if (piece.firstStamp >= delivered) break;
        if (!piece.hasArrived && piece.stamp < delivered) sender.resend(piece);
      }
      if (this.delivered > delivered) this.awaitReordering();
    });
  }

  private pieceAt(seq: number): Piece | undefined {
    const { flying } = this.sender;
    let low = 0;
    let high = flying.length - 1;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((flying[middle] as Piece).seq < seq) low = middle + 1;
      else high = middle;
    }
    return flying[low]?.seq === seq ? flying[low] : undefined;
  }
}

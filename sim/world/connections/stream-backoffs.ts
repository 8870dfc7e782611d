/**
 * Records how long streams wait for a retransmission. A stream stays silent until then although its fault has healed, so
 * that wait is part of the fault, and liveness deadlines count from its end. So is the wait for a segment that a
 * fault has delayed, which blocks all later ones.
 */
import type { Micros } from '../../base/time.ts';
import type { Link } from '../network/link.ts';
import type { Envelope, Network } from '../network/network.ts';

/** A stream that delivers nothing until its retransmission at `until`. */
export interface StreamBackoff {
  readonly from: string;
  readonly to: string;
  readonly until: Micros;
  /** Set if it waits for a delayed segment instead, which arrives at `until`. */
  readonly isDelayed?: true;
}

interface Wait {
  readonly link: Link;
  readonly since: Micros;
  until: Micros;
  /** The version of the network's conditions at the start. */
  readonly version: number;
  /** Returns false once the caller has closed a pooled connection. */
  readonly isNeeded?: (() => boolean) | undefined;
  readonly isDelayed?: true;
}

/** An ordered stream waits as a whole, and a message on a pooled connection waits alone. */
type Waiter = Link | Envelope;

export class StreamBackoffs {
  private readonly network: Network;
  private readonly open = new Map<Waiter, Wait>();
  /** For each ordered stream, the last of its segments that were sent under a delay. */
  private readonly delayed = new Map<Link, Wait>();
  private readonly ended: Wait[] = [];

  constructor(network: Network) {
    this.network = network;
  }

  /** Starts a wait, or prolongs it. */
  wait(waiter: Waiter, link: Link, until: Micros, isNeeded?: () => boolean): void {
    const wait = this.open.get(waiter);
    if (wait !== undefined) wait.until = until;
    else this.open.set(waiter, { link, since: link.from.world.now, until, version: link.version, isNeeded });
  }

  /** Ends a wait at its retransmission, or at the reset that takes its place. */
  resume(waiter: Waiter): void {
    const wait = this.open.get(waiter);
    if (wait !== undefined && this.outlastsFault(wait)) this.ended.push(wait);
    this.open.delete(waiter);
  }

  /** Notes the arrival time of a segment that is sent on an ordered stream while a fault affects it. */
  sent(link: Link, until: Micros): void {
    if (
      !link.bent.some(
        ({ condition: { disturbance } }) => disturbance.kind === 'delay' || disturbance.kind === 'reorder',
      )
    )
      return;
    const wait = this.delayed.get(link);
    if (wait?.version === link.version) {
      wait.until = until;
      return;
    }
    if (wait !== undefined && this.outlastsFault(wait)) this.ended.push(wait);
    this.delayed.set(link, { link, since: link.from.world.now, until, version: link.version, isDelayed: true });
  }

  cancel(waiter: Waiter): void {
    this.open.delete(waiter);
  }

  /** Returns the stream that resumes last among those that wait at `time`, which must not be in the future. */
  lastAt(time: Micros): StreamBackoff | undefined {
    const open = [...this.open.values(), ...this.delayed.values()].filter(
      (wait) => wait.isNeeded?.() !== false && this.outlastsFault(wait),
    );
    let last: Wait | undefined;
    for (const wait of [...this.ended, ...open])
      if (wait.since <= time && wait.until > (last?.until ?? time)) last = wait;
    return (
      last && {
        from: last.link.from.id,
        to: last.link.to.id,
        until: last.until,
        ...(last.isDelayed && { isDelayed: true }),
      }
    );
  }

  /** Returns false for a link's own packet loss, and for a link that is still cut. */
  private outlastsFault({ link, version }: Wait): boolean {
    this.network.refresh(link);
    return link.version !== version && link.drops.length === 0;
  }
}

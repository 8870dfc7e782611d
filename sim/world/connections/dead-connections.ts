/** Records the connections of async nodes that have ended without a message to one of their ends. */
import type { Micros } from '../../base/time.ts';
import { RESET_AFTER } from './broken-connection.ts';
import { Segment } from '../event-loop.ts';
import type { Link } from '../network/link.ts';

/** A connection that has ended with a silent crash of `peer`, at `since`. */
export interface DeadConnection {
  readonly holder: string;
  readonly peer: string;
  readonly since: Micros;
  /** When the holder closed it or learned of its end. */
  until?: Micros;
}

/** A WebSocket or an event stream that has closed, or that its node has opened again in the same boot. */
export interface Reconnect {
  readonly isOpen: boolean;
  readonly node: string;
  readonly peer: string;
  /** Such as `WS /sync`. */
  readonly name: string;
  readonly at: Micros;
}

interface Holder {
  /** Returns false once the connection is closed. */
  isWaiting(): boolean;
}

export class DeadConnections {
  readonly afterCrashes: DeadConnection[] = [];
  /** The last one for each node and name. */
  readonly reconnects = new Map<string, Reconnect>();
  /** Set once a node has used `localStorage`, or `fetch` or a WebSocket, whose connections wait as long as TCP does. */
  usesWeb = false;
  private readonly timers = new Map<Holder, Micros>();

  /** Notes the time of the keep-alive probe or the time-out that is next for an end. */
  expect(holder: Holder, at: Micros): void {
    this.timers.set(holder, at);
  }

  /** Returns the last time at which a probe or a time-out is due on a connection that is still open, or 0. */
  dueAt(links: readonly Link[], now: Micros): Micros {
    let last = 0;
    for (const [holder, at] of this.timers) if (holder.isWaiting()) last = Math.max(last, at);
    for (const { backlog, stalledSince } of links)
      for (const { payload } of now - stalledSince >= RESET_AFTER ? backlog : [])
        if (payload instanceof Segment && payload.isAwaited) last = Math.max(last, payload.keptUntil);
    return last > now ? last : 0;
  }
}

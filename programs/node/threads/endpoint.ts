/** One end of a channel. It moves between threads with its unread messages when its port is transferred. */
import { Queue } from './queue.ts';

export interface Message {
  /** A copy of the value, with an `Endpoint` in place of each port. */
  readonly value: unknown;
  readonly transferred: readonly Endpoint[];
}

/** The last message that an endpoint receives from its peer. */
export const CLOSED: Message = { value: undefined, transferred: [] };

export class Endpoint {
  readonly inbox = new Queue<Message>();
  /** Called when a message arrives. It is absent while the endpoint is in transit. */
  onArrival: (() => void) | undefined;
  /** The endpoints that receive each other's messages, including this one. */
  readonly group: Set<Endpoint>;
  private readonly isBroadcast: boolean;

  constructor(group: Set<Endpoint>, isBroadcast = false) {
    this.group = group.add(this);
    this.isBroadcast = isBroadcast;
  }

  get peers(): Endpoint[] {
    return [...this.group].filter((other) => other !== this);
  }

  receive(message: Message): void {
    this.inbox.push(message);
    this.onArrival?.();
  }

  /** Leaves the channel. The ports in unread messages are lost, so they close too. */
  close(): void {
    if (!this.group.delete(this)) return;
    if (!this.isBroadcast) for (const peer of this.group) peer.receive(CLOSED);
    for (const { transferred } of this.inbox.drain()) for (const endpoint of transferred) endpoint.close();
  }
}

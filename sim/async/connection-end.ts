/**
 * One end of a connection between async nodes. Its segments travel on the network's streams, which retransmit them and keep their
 * order. As in TCP, an end that has been forgotten answers with a reset, and an idle end notices nothing until then.
 */
import type { Micros } from '../base/time.ts';
import { isSilentTo, RESET_AFTER } from '../world/connections/broken-connection.ts';
import { DEFAULT_SIZE_BYTES } from '../world/calls/call.ts';
import { connectionReset, type CallError } from '../world/calls/call-error.ts';
import type { DeadConnection } from '../world/connections/dead-connections.ts';
import { EventKind } from '../world/event-kind.ts';
import { Segment } from '../world/event-loop.ts';
import type { Node } from '../world/nodes/node.ts';
import { Delay, type NodeLoop } from './node-loop.ts';

type Kind = 'connect' | 'accept' | 'message' | 'close' | 'reset';

/** The connections of one incarnation. */
export interface EndOwner {
  readonly loop: NodeLoop;
  readonly open: Set<End>;
}

export class ConnectionSegment extends Segment {
  /** The end that has sent it. */
  readonly from: End;
  readonly kind: Kind;
  readonly number: number;
  readonly data: unknown;
  override readonly keptUntil: Micros;

  constructor(from: End, kind: Kind, number: number, data: unknown) {
    super();
    this.from = from;
    this.kind = kind;
    this.number = number;
    this.data = data;
    this.keptUntil = from.giveUpAfter === undefined ? 0 : from.node.world.now + from.giveUpAfter;
  }

  override get isAwaited(): boolean {
    return !this.from.isClosed;
  }

  override lost(): void {
    this.from.breakLater('timed out', 0);
    this.from.peer.orphaned();
  }

  override refused(): void {
    const { peer, giveUpAfter = RESET_AFTER } = this.from;
    if (peer.node.status !== 'gone' && !isSilentTo(peer.node, this.from.node)) return peer.rejects(this);
    this.from.breakLater('timed out', giveUpAfter);
    peer.node.silence?.add({ isOpen: () => !this.from.isClosed, reset: () => peer.rejects(this) });
  }

  /** The trace shows the message alone. */
  toJSON(): unknown {
    return this.from.shown(this.data);
  }
}

/** The server's end exists from the start, and gets an owner when its node accepts it. */
export abstract class End {
  readonly node: Node;
  readonly peer: this;
  owner: EndOwner | undefined = undefined;
  isClosed = false;
  /** Whether it has given up its retransmissions. */
  hasTimedOut = false;
  /** For how long it retransmits a segment, if that differs from the time of the network's streams. */
  giveUpAfter: Micros | undefined = undefined;
  /** Set if a crash of the peer has ended the connection. */
  protected dead: DeadConnection | undefined = undefined;
  private sent = 0;
  private received = 0;
  /** A pause or a clog can release segments out of order, and a reset leaves gaps. */
  private readonly early = new Map<number, ConnectionSegment>();

  constructor(node: Node, peer: End | Node) {
    this.node = node;
    this.peer = (peer instanceof End ? peer : Reflect.construct(new.target, [peer, this])) as this;
  }

  /** Called on the server's end when the connection has arrived. */
  abstract offered(): void;

  /** Called for each segment that does not close the connection, in order. */
  protected abstract take(segment: ConnectionSegment): void;

  /** Notifies the node's code that the connection is closed. */
  protected abstract announce(error: CallError | undefined): void;

  /** Returns a message as reports show it. */
  shown(data: unknown): unknown {
    return data;
  }

  /** `name` is that of the message in reports. */
  send(kind: Kind, data?: unknown, name: string = kind): void {
    const { world, index } = this.node;
    const to = this.peer.node;
    world.guards.probe?.acted(this.node, `sends ${name}`, this.shown(data));
    const segment = new ConnectionSegment(this, kind, this.sent++, data);
    const stream = to === this.node ? undefined : world.network.stream(this.node, to);
    const message = world.messages.of(name);
    world.traffic?.sent(index, to.index);
    world.network.send(index, to.index, EventKind.message, message, segment, DEFAULT_SIZE_BYTES, stream);
  }

  /** Answers a segment for a connection that the node does not have. */
  rejects({ kind }: ConnectionSegment): void {
    this.isClosed = true;
    if (kind !== 'close' && kind !== 'reset') this.send('reset');
  }

  receive(segment: ConnectionSegment): void {
    if (segment.kind === 'reset') return this.end(connectionReset(`${this.peer.node.id} reset the connection`));
    this.early.set(segment.number, segment);
    for (let next; !this.isClosed && (next = this.early.get(this.received));) {
      this.early.delete(this.received++);
      if (next.kind === 'close') this.end(undefined);
      else this.take(next);
    }
  }

  /** Closes the end in a turn of its node. */
  end(error: CallError | undefined): void {
    if (this.forget()) this.announce(error);
  }

  /** Returns whether the end was open. */
  forget(): boolean {
    this.isClosed = true;
    this.early.clear();
    if (this.dead !== undefined) this.dead.until ??= this.node.world.now;
    return this.owner?.open.delete(this) === true;
  }

  /** Ends the connection without a message to the peer, and notifies the node after `delay`. */
  breakLater(how: 'timed out' | 'was reset', delay: number): void {
    const why = `the connection to ${this.peer.node.id} ${how}`;
    const loop = this.owner?.loop;
    if (loop === undefined || this.isClosed || !loop.isAlive) return;
    if (delay === 0) this.forget();
    else if (this.giveUpAfter !== undefined) this.expectAfter(delay);
    loop.begin(new Delay(delay), () => {
      if (delay > 0 && !this.forget()) return;
      this.hasTimedOut = how === 'timed out';
      this.node.world.note(this.node, why);
      this.announce(connectionReset(why));
    });
  }

  isWaiting(): boolean {
    return !this.isClosed;
  }

  protected expectAfter(delay: Micros): void {
    const { network, now } = this.node.world;
    network.dead.expect(this, now + delay);
  }

  /** Called when the peer's end is gone, and no segment will tell this one. */
  orphaned(): void {}

  /** Called when the peer's node has crashed without a reset. */
  peerCrashed(): void {
    const { id, world } = this.node;
    if (this.isClosed || this.owner === undefined) return;
    this.dead = { holder: id, peer: this.peer.node.id, since: world.now };
    world.network.dead.afterCrashes.push(this.dead);
  }
}

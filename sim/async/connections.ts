/**
 * The connections between async nodes. Their segments travel on the network's streams, which retransmit them, keep their order and
 * give up after 15 s. This file only keeps the state of the two ends.
 *
 * As in TCP, an end that has been forgotten answers with a reset, and an idle end notices nothing until then.
 */
import { isSilentTo, RESET_AFTER } from '../world/broken-connection.ts';
import { DEFAULT_SIZE_BYTES } from '../world/call.ts';
import { CallError, connectionReset } from '../world/call-error.ts';
import { EventKind } from '../world/event-kind.ts';
import { Segment } from '../world/event-loop.ts';
import type { Node } from '../world/node.ts';
import type { InContext } from './async-context.ts';
import { toError } from './errors.ts';
import { builtIn } from './host-process.ts';
import type { Connection } from './node-api.ts';
import { Delay, type NodeLoop } from './node-loop.ts';
import { copyData } from './payloads.ts';

type Kind = 'connect' | 'accept' | 'message' | 'close' | 'reset';

interface Acceptor {
  readonly handler: (connection: Connection) => unknown;
  readonly site: Error | undefined;
  readonly inContext: InContext;
}

export class ConnectionSegment extends Segment {
  /** The end that has sent it. */
  readonly from: End;
  readonly kind: Kind;
  readonly number: number;
  readonly data: unknown;

  constructor(from: End, kind: Kind, number: number, data: unknown) {
    super();
    this.from = from;
    this.kind = kind;
    this.number = number;
    this.data = data;
  }

  override lost(): void {
    this.from.breakLater(`the connection to ${this.from.peer.node.id} timed out`, 0);
  }

  override refused(): void {
    const { peer } = this.from;
    if (peer.node.status !== 'gone' && !isSilentTo(peer.node, this.from.node)) return peer.rejects(this);
    this.from.breakLater(`the connection to ${peer.node.id} timed out`, RESET_AFTER);
    peer.node.silence?.add({ isOpen: () => !this.from.isClosed, reset: () => peer.rejects(this) });
  }

  /** The trace shows the message alone. */
  toJSON(): unknown {
    return this.data;
  }
}

/** One end of a connection. The server's end exists from the start, and gets an owner when its node accepts it. */
class End {
  readonly node: Node;
  readonly peer: End;
  owner: Connections | undefined = undefined;
  isClosed = false;
  /** Settles the promise of `connect`, until the peer has answered. */
  opened: ((error?: CallError) => void) | undefined = undefined;
  /** The place of `connect` or `accept`. */
  site: Error | undefined = undefined;
  private sent = 0;
  private received = 0;
  /** A pause or a clog can release segments out of order, and a reset leaves gaps. */
  private readonly early = new Map<number, ConnectionSegment>();
  private readonly unread: unknown[] = [];
  /** Set if the connection has closed before the node's code took it, or listened for the messages that wait. */
  private earlyClose: { readonly error: CallError | undefined } | undefined = undefined;
  private emitter: (NodeJS.EventEmitter & Connection) | undefined = undefined;

  constructor(node: Node, peer: End | Node) {
    this.node = node;
    this.peer = peer instanceof End ? peer : new End(peer, this);
  }

  send(kind: Kind, data?: unknown): void {
    const { world, index } = this.node;
    const to = this.peer.node;
    const segment = new ConnectionSegment(this, kind, this.sent++, data);
    const stream = to === this.node ? undefined : world.network.stream(this.node, to);
    world.traffic?.sent(index, to.index);
    world.network.send(
      index,
      to.index,
      EventKind.message,
      world.messages.of(kind),
      segment,
      DEFAULT_SIZE_BYTES,
      stream,
    );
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
      if (next.kind === 'accept') this.takeOpened()?.();
      else if (next.kind === 'close') this.end(undefined);
      else if (next.kind === 'message') this.unread.push(next.data);
      this.read();
    }
  }

  private takeOpened(): End['opened'] {
    const { opened } = this;
    this.opened = undefined;
    return opened;
  }

  private read(): void {
    const { emitter, unread } = this;
    while (unread.length > 0 && emitter !== undefined && emitter.listenerCount('message') > 0)
      emitter.emit('message', unread.shift());
    const { earlyClose } = this;
    this.earlyClose = undefined;
    if (earlyClose !== undefined) this.announce(earlyClose.error);
    if (unread.length > 0 && emitter !== undefined && (emitter.listenerCount('data') > 0 || 'onmessage' in emitter))
      this.owner?.loop.warn(
        'connection',
        "a connection's messages wait for a listener: use connection.on('message', …)",
        this.site,
      );
  }

  /** Closes the end in a turn of its node. */
  end(error: CallError | undefined): void {
    if (!this.forget()) return;
    this.announce(error);
  }

  private forget(): boolean {
    this.isClosed = true;
    this.early.clear();
    return this.owner?.open.delete(this) === true;
  }

  private announce(error: CallError | undefined): void {
    const opened = this.takeOpened();
    // The peer has not received anything that it could act on.
    if (opened !== undefined) opened(new CallError('reset', 'refused', error?.message ?? 'closed', true));
    else if (this.emitter === undefined || (this.unread.length > 0 && this.emitter.listenerCount('close') === 0))
      this.earlyClose = { error };
    else this.emitter.emit('close', error && toError(error));
  }

  /** Ends the connection without a message to the peer, and notifies the node after `delay`. */
  breakLater(why: string, delay: number): void {
    const loop = this.owner?.loop;
    if (loop === undefined || this.isClosed || !loop.isAlive) return;
    if (delay === 0) this.forget();
    loop.begin(new Delay(delay), () => {
      if (delay > 0 && !this.forget()) return;
      this.node.world.note(this.node, why);
      this.announce(connectionReset(why));
    });
  }

  /** Passes the connection to the server's code, and then reports what has happened to it so far. */
  admit(loop: NodeLoop, { handler, site, inContext }: Acceptor): void {
    this.site = site;
    // Node reports a rejection of the handler as unhandled.
    inContext(() => void handler(this.connection(loop, inContext)));
    this.read();
  }

  /** Returns the object that the node's code uses. */
  connection(loop: NodeLoop, inContext: InContext): Connection {
    const { EventEmitter } = builtIn('node:events');
    const peer = this.peer.node.id;
    const methods = {
      peer,
      send: (message: unknown): void => {
        if (loop.admits(`sends to ${peer}`, message) && !this.isClosed)
          this.send('message', copyData(loop, message, 'the message to', peer));
      },
      close: (): void => {
        if (!loop.admits(`closes the connection to ${peer}`) || !this.forget()) return;
        this.unread.length = 0;
        this.send('close');
        loop.begin(new Delay(0), () => this.announce(undefined));
      },
      emit(event: string, ...args: unknown[]): boolean {
        return inContext(() => EventEmitter.prototype.emit.call(this, event, ...args));
      },
      toJSON: (): string => `[${this.isClosed ? 'closed ' : ''}connection to ${peer}]`,
    };
    const emitter = Object.assign(new EventEmitter(), methods);
    emitter.on('newListener', () => {
      if (this.unread.length > 0) void Promise.resolve().then(() => this.read());
    });
    Object.defineProperty(emitter, 'isOpen', { get: () => !this.isClosed });
    return (this.emitter = emitter as NodeJS.EventEmitter as NodeJS.EventEmitter & Connection);
  }
}

/** The connections of one incarnation. */
export class Connections {
  readonly loop: NodeLoop;
  readonly open = new Set<End>();
  private acceptor: Acceptor | undefined = undefined;
  /** The ends that wait for `accept`. */
  private readonly backlog: End[] = [];

  constructor(loop: NodeLoop) {
    this.loop = loop;
    loop.resetConnections = this.reset.bind(this);
  }

  private reset(isAffected: (peer: Node) => boolean): number {
    const ends = [...this.open].filter(({ peer }) => isAffected(peer.node));
    for (const end of ends) end.breakLater(`the connection to ${end.peer.node.id} was reset`, 0);
    return ends.length;
  }

  connect(to: Node): Promise<Connection> {
    const { loop } = this;
    const end = this.own(new End(loop.node, to));
    const site = (end.site = loop.site());
    const inContext = loop.turns.contexts.capture();
    end.send('connect');
    // The request may arrive while the answer is lost.
    const timeout = new Delay(RESET_AFTER);
    loop.begin(timeout, () => end.end(connectionReset(`the connection to ${to.id} timed out`)));
    return new Promise((resolve, reject) => {
      end.opened = (error) => {
        timeout.cancel();
        if (error) reject(toError(error, site));
        else resolve(end.connection(loop, inContext));
      };
    });
  }

  accept(handler: (connection: Connection) => unknown): void {
    const acceptor = { handler, site: this.loop.site(), inContext: this.loop.turns.contexts.capture() };
    this.acceptor = acceptor;
    for (const end of this.backlog.splice(0)) this.loop.begin(new Delay(0), () => end.admit(this.loop, acceptor));
  }

  /** Handles a segment, in a turn. */
  receive(segment: ConnectionSegment): void {
    const end = segment.from.peer;
    const isNew = segment.kind === 'connect' && !end.isClosed;
    if (isNew) this.own(end);
    if (!this.open.has(end)) return end.rejects(segment);
    end.receive(segment);
    if (!isNew) return;
    // As in TCP, the connection opens before the server's code takes it.
    end.send('accept');
    if (this.acceptor === undefined) this.backlog.push(end);
    else end.admit(this.loop, this.acceptor);
  }

  private own(end: End): End {
    end.owner = this;
    this.open.add(end);
    return end;
  }

  /** Called after the node has crashed. If its machine is still running, it resets the connections. */
  crashed(): void {
    for (const end of this.open) {
      end.isClosed = true;
      if (!isSilentTo(end.node, end.peer.node)) end.send('reset');
    }
    this.open.clear();
  }
}

/** The connections of one incarnation, and the API of those that `node.connect` opens. They give up after 15 s without progress. */
import { parsedIfJson } from '../base/values/json-text.ts';
import { isSilentTo, RESET_AFTER } from '../world/connections/broken-connection.ts';
import { CallError, connectionReset } from '../world/calls/call-error.ts';
import type { Node } from '../world/nodes/node.ts';
import type { InContext } from './async-context.ts';
import { End, type ConnectionSegment, type EndOwner } from './connection-end.ts';
import { toError } from './errors.ts';
import { builtIn } from './host-process.ts';
import type { Connection } from './node-api.ts';
import { Delay, type NodeLoop } from './node-loop.ts';
import { copyData } from './payloads.ts';

interface Acceptor {
  readonly handler: (connection: Connection) => unknown;
  readonly site: Error | undefined;
  readonly inContext: InContext;
}

/** An end that the node's code uses as an `EventEmitter`. */
class EmitterEnd extends End {
  /** Settles the promise of `connect`, until the peer has answered. */
  opened: ((error?: CallError) => void) | undefined = undefined;
  /** The place of `connect` or `accept`. */
  site: Error | undefined = undefined;
  private readonly unread: unknown[] = [];
  /** Set if the connection has closed before the node's code took it, or listened for the messages that wait. */
  private earlyClose: { readonly error: CallError | undefined } | undefined = undefined;
  private emitter: (NodeJS.EventEmitter & Connection) | undefined = undefined;

  override shown(data: unknown): unknown {
    return parsedIfJson(data);
  }

  override offered(): void {
    (this.owner as Connections).offer(this);
  }

  protected override take({ kind, data }: ConnectionSegment): void {
    if (kind === 'accept') this.takeOpened()?.();
    else if (kind === 'message') this.unread.push(data);
    this.read();
  }

  override end(error: CallError | undefined): void {
    super.end(error);
    if (error === undefined) this.read();
  }

  private takeOpened(): EmitterEnd['opened'] {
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
      this.owner?.loop.noteMisuse(
        'connection',
        "a connection's messages wait for a listener: use connection.on('message', …)",
        this.site,
      );
  }

  protected override announce(error: CallError | undefined): void {
    const opened = this.takeOpened();
    // The peer has not received anything that it could act on.
    if (opened !== undefined) opened(new CallError('reset', 'refused', error?.message ?? 'closed', true));
    else if (this.emitter === undefined || (this.unread.length > 0 && this.emitter.listenerCount('close') === 0))
      this.earlyClose = { error };
    else this.emitter.emit('close', error && toError(error));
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
        if (loop.admitsEffect(`sends to ${peer}`, message) && !this.isClosed)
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

export class Connections implements EndOwner {
  readonly loop: NodeLoop;
  readonly open = new Set<End>();
  private acceptor: Acceptor | undefined = undefined;
  /** The ends that wait for `accept`. */
  private readonly backlog: EmitterEnd[] = [];

  constructor(loop: NodeLoop) {
    this.loop = loop;
    loop.resetConnections = this.reset.bind(this);
  }

  private reset(isAffected: (peer: Node) => boolean): number {
    const ends = [...this.open].filter(({ peer }) => isAffected(peer.node));
    for (const end of ends) end.breakLater('was reset', 0);
    return ends.length;
  }

  connect(to: Node): Promise<Connection> {
    const { loop } = this;
    const end = this.own(new EmitterEnd(loop.node, to));
    const site = (end.site = loop.site());
    const inContext = loop.turns.contexts.capture();
    end.send('connect');
    // The request may arrive while the answer is lost.
    const timeout = new Delay(RESET_AFTER);
    loop.begin(timeout, () => end.end(connectionReset(`the connection to ${to.id} timed out`)));
    return new Promise((resolve, reject) => {
      const opened: typeof end.opened = (error) => {
        timeout.cancel();
        if (error) reject(toError(error, site));
        else resolve(end.connection(loop, inContext));
      };
      end.opened = opened;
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
    end.offered();
  }

  offer(end: EmitterEnd): void {
    if (this.acceptor === undefined) this.backlog.push(end);
    else end.admit(this.loop, this.acceptor);
  }

  own<E extends End>(end: E): E {
    end.owner = this;
    this.open.add(end);
    return end;
  }

  /** Called after the node has crashed. If its machine is still running, it resets the connections. */
  crashed(): void {
    for (const end of this.open) {
      end.forget();
      if (isSilentTo(end.node, end.peer.node)) end.peer.peerCrashed();
      else end.send('reset');
    }
  }
}

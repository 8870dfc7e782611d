/**
 * One end of an HTTP or WebSocket connection. Unlike one of `node.connect`, it waits as long as TCP does.
 *
 * A keep-alive probe changes nothing while the peer's end exists, so only those to an end that is gone are simulated.
 */
import { End, type ConnectionSegment } from '../async/connection-end.ts';
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { s, type Micros } from '../base/time.ts';
import type { CallError } from '../world/calls/call-error.ts';
import { shownFrame, subscriptionOf, type Frame } from './frames.ts';
import { noteCredentials } from './credentials.ts';

/** Node's `fetch` waits this long for a connection. */
const CONNECT_TIMEOUT = s(10);

/** The protocol on an end. It is called in a turn of the node. */
export interface Reader {
  opened?(): void;
  received(frame: Frame): void;
  /** `code` is that of Node's error. It is not called if the node has closed the end itself. */
  closed(code: string): void;
}

/** The incarnation whose end it is. */
export interface EndUser {
  accept(end: WebEnd): void;
  /** Called when a WebSocket or an event stream has opened or closed. */
  subscribed(peer: string, name: string, isOpen: boolean): void;
}

export class WebEnd extends End {
  /** Undefined while it waits for the next request of its client. */
  reader: Reader | undefined = undefined;
  keepAlive: Micros | false = false;
  /** The time of its last segment. */
  usedAt: Micros = 0;
  private connecting: Delay | undefined = undefined;
  private isOrphaned = false;
  /** The name of its WebSocket or event stream. */
  private subscription: string | undefined = undefined;
  private isSubscribed = false;

  private get loop(): NodeLoop {
    return this.owner?.loop as NodeLoop;
  }

  private get user(): EndUser {
    return this.loop.web as unknown as EndUser;
  }

  /** `purpose` is the name of the first request. */
  connect(purpose: string): void {
    this.send('connect', undefined, `connect for ${purpose}`);
    this.connecting = new Delay(CONNECT_TIMEOUT);
    this.loop.begin(this.connecting, () => {
      this.close();
      this.reader?.closed('UND_ERR_CONNECT_TIMEOUT');
    });
  }

  /** `name` is that of the message in reports. */
  write(frame: Frame, name: string): void {
    this.usedAt = this.node.world.now;
    noteCredentials(this.node.world, frame);
    if ('url' in frame) this.subscription = subscriptionOf(frame);
    if (!this.isClosed && this.loop.admitsEffect(`sends ${name}`)) this.send('message', frame, name);
  }

  close(): void {
    this.connecting?.cancel();
    if (this.forget()) this.send('close');
  }

  override shown(data: unknown): unknown {
    return shownFrame(data as Frame | undefined);
  }

  override offered(): void {
    this.user.accept(this);
  }

  protected override take({ kind, data }: ConnectionSegment): void {
    this.usedAt = this.node.world.now;
    if (kind === 'message') this.takeFrame(data as Frame);
    if (kind !== 'accept') return;
    this.connecting?.cancel();
    this.connecting = undefined;
    this.reader?.opened?.();
  }

  private takeFrame(frame: Frame): void {
    const isAccepted = frame.type === 'upgraded' || (frame.type === 'response' && frame.status === 200);
    if (isAccepted) this.noteSubscription(true);
    if ('isLast' in frame && frame.isLast) this.noteSubscription(false);
    if (frame.type !== 'probe') this.reader?.received(frame);
  }

  private noteSubscription(isOpen: boolean): void {
    if (this.subscription === undefined || this.isSubscribed === isOpen || !this.loop.isAlive) return;
    this.isSubscribed = isOpen;
    this.user.subscribed(this.peer.node.id, this.subscription, isOpen);
  }

  override forget(): boolean {
    this.noteSubscription(false);
    return super.forget();
  }

  protected override announce(error: CallError | undefined): void {
    const { connecting } = this;
    connecting?.cancel();
    this.reader?.closed(connecting ? 'ECONNREFUSED' : error ? 'ECONNRESET' : 'UND_ERR_SOCKET');
  }

  override peerCrashed(): void {
    if (this.reader !== undefined && this.connecting === undefined) super.peerCrashed();
    this.orphaned();
  }

  override orphaned(): void {
    const { keepAlive, node, owner } = this;
    if (keepAlive === false || this.isOrphaned || this.isClosed || owner?.loop.isAlive !== true) return;
    // The next request finds out about an idle connection.
    if (this.reader === undefined || this.connecting !== undefined) return;
    const wait = keepAlive - ((node.world.now - this.usedAt) % keepAlive);
    this.isOrphaned = true;
    this.expectAfter(wait);
    this.loop.begin(
      new Delay(wait),
      () => this.isClosed || this.send('message', { type: 'probe' }, 'keep-alive probe'),
    );
  }
}

/** One end of a Unix stream socket. A write goes straight into the other end's buffer. */
import { uv } from '../base/linux.ts';
import { ByteQueue } from './byte-queue.ts';
import type { Backlog, ByteStream } from './network.ts';

/** net.core.wmem_default */
const BUFFER = 212_992;

/** A machine's listening sockets, by their file or their abstract name. */
export type UnixListeners = Map<object | string, Backlog<UnixSocket>>;

export class UnixSocket implements ByteStream {
  readonly isLocal = true;
  readonly isConnecting = false;
  readonly peer: UnixSocket;
  onReady: (() => void) | undefined;
  private readonly inbox = new ByteQueue();
  private hasEnded = false;
  private isClosed = false;
  private error = 0;

  /** Without an argument, it also creates the other end. */
  constructor(peer?: UnixSocket) {
    this.peer = peer ?? new UnixSocket(this);
  }

  get isReadable(): boolean {
    return this.inbox.size > 0 || this.peer.hasEnded;
  }

  get isWritable(): boolean {
    return this.hasEnded || this.peer.isClosed || this.peer.inbox.size < BUFFER;
  }

  read(limit: number): string | number {
    if (this.inbox.size === 0) return this.takeError() || uv('EOF');
    const bytes = this.inbox.take(limit);
    this.peer.onReady?.();
    return bytes;
  }

  write(bytes: string): number {
    const { peer } = this;
    if (this.hasEnded || peer.isClosed) return uv('EPIPE');
    const accepted = bytes.slice(0, BUFFER - peer.inbox.size);
    peer.inbox.push(accepted);
    if (accepted !== '') peer.onReady?.();
    return accepted.length;
  }

  takeError(): number {
    const { error } = this;
    this.error = 0;
    return error;
  }

  end(): void {
    this.hasEnded = true;
    this.peer.onReady?.();
  }

  /** The peer gets a reset if data is unread, or if the program never accepted this end. */
  close(isAccepted = true): void {
    if (this.inbox.size > 0 || !isAccepted) this.peer.error = uv('ECONNRESET');
    this.onReady = undefined;
    this.isClosed = true;
    this.end();
  }
}

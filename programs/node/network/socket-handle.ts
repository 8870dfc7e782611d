/**
 * The part of libuv's streams that TCP and Unix sockets share: it moves data between the kernel and Node's library, and
 * queues the writes that do not fit into the send buffer.
 */
import { uv } from '../../os/base/linux.ts';
import type { Thread } from '../runtime/thread.ts';
import type { Request } from './handle.ts';
import type { Backlog, ByteStream } from '../../os/network/network.ts';
import type { NetworkStack } from '../../os/network/stack.ts';
import { PENDING, StreamHandle, type Completion } from './stream-handle.ts';

/** The size of libuv's read buffer, and the number of reads of one socket in one poll phase. */
const READ_SIZE = 64 * 1024;
const READS_PER_POLL = 32;

/** The state that the sockets of one thread share. */
export class Sockets {
  readonly thread: Thread;
  readonly network: NetworkStack;
  /** The handles that are not closed. The kernel releases them when the thread ends. */
  readonly open = new Set<{ release(): void }>();

  constructor(thread: Thread, network: NetworkStack) {
    this.thread = thread;
    this.network = network;
    thread.onEnd(() => this.open.forEach((handle) => handle.release()));
  }
}

/** The rest of a write, or the shutdown if there are no bytes. */
interface Operation {
  bytes: string | undefined;
  readonly done: Completion;
}

/** Holds the event loop while a handle has pending writes. `process.getActiveResourcesInfo` reports its name. */
class SimpleWriteWrap {}

export abstract class SocketHandle<S extends ByteStream> extends StreamHandle {
  declare onconnection?: (status: number, handle: object) => void;
  readonly #sockets: Sockets;
  readonly #queue: Operation[] = [];
  readonly #poll = (): void => this.#handleEvents();
  #stream: S | undefined;
  #backlog: Backlog<S> | undefined;
  #connecting: { readonly request: Request; readonly done: Completion } | undefined;
  #writing: SimpleWriteWrap | undefined;
  #isReading = false;
  #isClosed = false;

  constructor(sockets: Sockets, type: string) {
    super(sockets.thread, type);
    this.#sockets = sockets;
    sockets.open.add(this);
  }

  /** Creates the handle of an accepted connection, using the class that Node knows. */
  protected abstract createPeer(): SocketHandle<S>;

  protected get network(): NetworkStack {
    return this.#sockets.network;
  }
  protected get stream(): S | undefined {
    return this.#stream;
  }

  // Opening.

  /** Returns the queue into which the kernel puts new connections. */
  protected startAccepting(): Backlog<S> {
    this.setActive(true);
    return (this.#backlog ??= { waiting: [], onReady: (isLocal) => this.#notify(isLocal) });
  }

  /** Completes the request when the stream is connected, or reports a libuv error number to it. */
  protected startConnecting(request: Request, type: string, stream: S | number): number {
    request.dispatch(type);
    const done: Completion = (status) => request.complete(status, this, request, status === 0, status === 0);
    if (typeof stream === 'number') {
      this.thread.loop.after(0, () => done(this.#isClosed ? uv('ECANCELED') : stream));
      return 0;
    }
    this.#attach(stream);
    this.#connecting = { request, done };
    this.thread.loop.hold(request, true);
    if (!stream.isConnecting) this.#schedule();
    return 0;
  }

  /** Returns the completion of the pending request, if there is one. */
  #stopConnecting(): Completion | undefined {
    const pending = this.#connecting;
    this.#connecting = undefined;
    if (pending !== undefined) this.thread.loop.hold(pending.request, false);
    return pending?.done;
  }

  #attach(stream: S): void {
    this.#stream = stream;
    this.setTap(stream.tap);
    stream.onReady = () => this.#notify(stream.isLocal);
  }

  // Events from the kernel.

  /** A segment from another machine is handled at once, so that a response can carry its acknowledgement. */
  #notify(isLocal: boolean): void {
    if (!isLocal) this.#handleEvents();
    else if ((this.#backlog ?? this.#connecting) !== undefined || this.#queue.length > 0 || this.#canRead())
      this.#schedule();
  }

  #schedule(): void {
    this.network.poller.schedule(this.#poll, this.thread.loop);
  }

  /** An HTTP agent asks this before it reuses a connection. The end of the stream and an error count too. */
  hasPendingRead(): boolean {
    return this.#stream?.isReadable === true;
  }

  #canRead(): boolean {
    return this.#isReading && this.#stream?.isReadable === true;
  }

  #handleEvents(): void {
    const stream = this.#stream;
    if (this.#isClosed) return;
    if (stream === undefined) return this.#accept();
    if (stream.isConnecting) return;
    const connected = this.#stopConnecting();
    // A stream that was reset after the handshake reports that here, as SO_ERROR does.
    if (connected !== undefined) this.thread.turn(() => connected(stream.takeError()));
    else this.#read(stream);
    this.#drain(stream);
    if (this.#canRead()) this.#schedule();
  }

  #accept(): void {
    const waiting = this.#backlog?.waiting ?? [];
    const stream = waiting.shift();
    if (stream === undefined) return;
    this.within(() => {
      const handle = this.createPeer();
      handle.#attach(stream);
      this.onconnection?.(0, handle);
    });
    if (waiting.length > 0) this.#schedule();
  }

  // Reading.

  readStart(): number {
    if (this.#stream === undefined) return uv(this.#isClosed ? 'EINVAL' : 'ENOTCONN');
    this.#setReading(true);
    if (this.#canRead()) this.#schedule();
    return 0;
  }
  readStop(): number {
    this.#setReading(false);
    return 0;
  }

  #setReading(isReading: boolean): void {
    this.#isReading = isReading && !this.#isClosed;
    this.setActive(this.#isReading);
  }

  #read(stream: S): void {
    for (let reads = 0; reads < READS_PER_POLL && this.#canRead(); reads++) {
      const limit = Math.min(READ_SIZE, this.readLimit);
      const result = stream.read(limit);
      if (typeof result === 'number') {
        this.#setReading(false);
        return this.emitEnd(result);
      }
      this.network.heard(result, !stream.isLocal);
      this.emitData(result);
      // libuv expects nothing more after a short read, so the end of the stream is seen in the next iteration.
      if (result.length < limit && stream.isLocal) return;
    }
  }

  // Writing.

  override get writeQueueSize(): number {
    return this.#queue.reduce((sum, { bytes }) => sum + (bytes?.length ?? 0), 0);
  }

  protected doWrite(bytes: string, done: Completion): number {
    if (this.#stream === undefined || this.#isClosed) return uv('EBADF');
    const size = this.#queue.length > 0 ? 0 : this.#stream.write(bytes);
    if (size < 0) return size;
    if (size === bytes.length && this.#queue.length === 0) return 0;
    this.#queue.push({ bytes: bytes.slice(size), done });
    this.#holdWrites();
    return PENDING;
  }

  protected doShutdown(done: Completion): number {
    if (this.#stream === undefined || this.#isClosed) return uv('ENOTCONN');
    if (this.#queue.length > 0) this.#queue.push({ bytes: undefined, done });
    else {
      this.#stream.end();
      this.thread.loop.soon(() => done(0));
    }
    return 0;
  }

  /** Moves queued writes into the send buffer. */
  #drain(stream: S): void {
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const { bytes, done } = next;
      if (bytes === undefined) stream.end();
      const size = bytes === undefined ? 0 : stream.write(bytes);
      if (bytes !== undefined && size >= 0 && size < bytes.length) return void (next.bytes = bytes.slice(size));
      this.#queue.shift();
      this.#holdWrites();
      this.thread.turn(() => done(Math.min(size, 0)));
    }
  }

  /** Pending writes keep the event loop alive, even if the handle is unreferenced. */
  #holdWrites(): void {
    this.thread.loop.hold((this.#writing ??= new SimpleWriteWrap()), this.#queue.length > 0);
  }

  // Closing.

  /** Cancels the pending requests. The kernel still sends what it has accepted. */
  close(done?: () => void): void {
    if (this.#isClosed) return;
    this.thread.assertRunning();
    const cancelled = [...(this.#connecting ? [this.#connecting] : []), ...this.#queue];
    this.release();
    // Even without a callback, a closing handle keeps the event loop alive for this iteration.
    this.thread.loop.close(() => {
      this.#stream?.tap?.released?.();
      for (const request of cancelled) request.done(uv('ECANCELED'));
      if (done !== undefined) this.within(done);
    });
  }

  /** Frees the kernel's resources. */
  release(): void {
    this.#isClosed = true;
    this.#sockets.open.delete(this);
    this.#stopConnecting();
    this.#queue.length = 0;
    this.#holdWrites();
    this.#setReading(false);
    this.#stream?.close();
  }

  /** Sockets have no descriptors, so there is none to adopt. */
  open(): number {
    return uv('ENOTSOCK');
  }
  setBlocking(): number {
    return 0;
  }
}

export const socketsOf = (thread: Thread): Sockets => thread.binding('orrery_sockets') as Sockets;

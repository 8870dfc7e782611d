/**
 * Implements the bindings of Node's lib/net.js (`tcp_wrap`, `stream_wrap`) on simulated connections.
 *
 * Names and semantics follow Node. A write that fits into the send buffer completes immediately. A larger one completes
 * when the peer has acknowledged enough data.
 */
import { AsyncResource } from 'node:async_hooks';
import { bindingOf } from '../realm/internals.ts';
import { uv } from '../node/uv.ts';
import type { Feature, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { SEND_BUFFER, type Connection, type Failure, type Reader } from './connection.ts';
import { Handle } from './handle.ts';
import type { Network } from './network.ts';
import { encoded, toLatin1 } from './segment.ts';
import type { NetworkStack } from './stack.ts';
import type { Listener, Tcp } from './tcp.ts';

interface StreamWrap {
  readonly kReadBytesOrError: number;
  readonly kArrayBufferOffset: number;
  readonly kBytesWritten: number;
  /**
   * The slot that says whether the last write is asynchronous, up to Node 22. Node 24 stores its error number there.
   */
  readonly kLastWriteWasAsync?: number;
  readonly kLastWriteErr?: number;
  readonly streamBaseState: Int32Array;
}

/** An asynchronous request from Node, with its completion callback. */
export class Request extends AsyncResource {
  oncomplete?: (...answer: unknown[]) => void;

  answer(...answer: unknown[]): void {
    this.runInAsyncScope(() => this.oncomplete?.(...answer));
  }
}

class ConnectRequest extends Request {
  constructor() {
    super('TCPCONNECTWRAP');
  }
}
class WriteRequest extends Request {
  constructor() {
    super('WRITEWRAP');
  }
}
class ShutdownRequest extends Request {
  constructor() {
    super('SHUTDOWNWRAP');
  }
}

const CLIENT = 0;
const SERVER = 1;

export interface SocketName {
  address?: string;
  port?: number | undefined;
  family?: string;
}

/** The state that a machine's handles share, including the result array that Node reads after each call. */
class Sockets {
  readonly thread: Thread;
  /** The handles that are not closed. The kernel closes them when the thread ends. */
  readonly open = new Set<TcpHandle>();
  readonly network: Network;
  readonly tcp: Tcp;
  readonly state: Int32Array;
  /** Creates the handle of an accepted connection, using the class that Node knows. */
  newHandle: () => TcpHandle = () => new TcpHandle(this, CLIENT);
  private readonly stream: StreamWrap;

  constructor(thread: Thread, network: NetworkStack, stream: StreamWrap) {
    this.thread = thread;
    this.network = network;
    this.tcp = network.tcp;
    thread.onEnd(() => this.open.forEach((handle) => handle.close()));
    this.stream = stream;
    this.state = new Int32Array(stream.streamBaseState.length);
  }

  /** Reports the number of bytes read, or an error number. */
  read(size: number): void {
    this.state[this.stream.kReadBytesOrError] = size;
    this.state[this.stream.kArrayBufferOffset] = 0;
  }

  wrote(size: number, goesOn: boolean): void {
    const { kBytesWritten, kLastWriteWasAsync, kLastWriteErr } = this.stream;
    this.state[kBytesWritten] = size;
    this.state[kLastWriteWasAsync ?? kLastWriteErr ?? 0] = goesOn ? 1 : 0;
  }
}

class TcpHandle extends Handle implements Reader, Listener {
  bytesRead = 0;
  bytesWritten = 0;
  writeQueueSize = 0;
  isReading = false;
  onread?: (buffer?: ArrayBufferLike) => Uint8Array | undefined;
  onconnection?: (status: number, handle: TcpHandle) => void;
  private port: number | undefined;
  private connection: Connection | undefined;
  private connecting: Request | undefined;
  private failure = 0;
  private ownBuffer: Uint8Array | undefined;
  private readonly writes: { readonly request: Request; readonly until: number }[] = [];

  private readonly sockets: Sockets;

  constructor(sockets: Sockets, type: number) {
    super(sockets.thread, type === SERVER ? 'TCPSERVERWRAP' : 'TCPWRAP');
    sockets.open.add(this);
    this.sockets = sockets;
  }

  // Servers.

  bind(_address: string, port: number): number {
    this.port = port === 0 ? this.sockets.tcp.freePort() : port;
    return 0;
  }
  bind6(address: string, port: number): number {
    return this.bind(address, port);
  }
  listen(): number {
    this.port ??= this.sockets.tcp.freePort();
    this.setActive(true);
    return this.sockets.tcp.listen(this.port, this);
  }
  accept(connection: Connection): void {
    this.within(() => {
      const handle = this.sockets.newHandle();
      handle.connection = connection;
      connection.reader = handle;
      this.onconnection?.(0, handle);
    });
  }

  // Clients.

  connect(request: Request, address: string, port: number): number {
    const peer = this.sockets.network.route(address);
    if (peer === undefined) {
      this.thread.loop.after(0, () => request.answer(uv('ENETUNREACH'), this, request, false, false));
      return 0;
    }
    this.connecting = request;
    this.thread.loop.hold(request, true);
    this.connection = this.sockets.tcp.connect(
      { port: this.port ?? this.sockets.tcp.freePort(), peer, peerPort: port },
      this,
    );
    return 0;
  }
  connect6(request: Request, address: string, port: number): number {
    return this.connect(request, address, port);
  }
  opened(): void {
    this.connected(0);
  }
  private connected(status: number): void {
    const request = this.connecting;
    if (request === undefined) return;
    this.connecting = undefined;
    this.thread.loop.hold(request, false);
    this.thread.turn(() => request.answer(status, this, request, status === 0, status === 0));
  }
  failed(failure: Failure, wasOpening: boolean): void {
    const error = uv(failure === 'refused' ? 'ECONNREFUSED' : failure === 'timeout' ? 'ETIMEDOUT' : 'ECONNRESET');
    if (wasOpening) return this.connected(error);
    this.thread.loop.hold(this.writes, false);
    this.failure = error;
    for (const { request: write } of this.writes.splice(0))
      this.thread.loop.after(0, () => write.answer(error, this, undefined));
    if (this.isReading) this.read(error);
  }

  // Reading.

  readStart(): number {
    this.isReading = true;
    this.setActive(true);
    this.thread.loop.after(0, () => {
      if (this.failure !== 0 && this.isReading && this.connection?.state === 'closed') this.read(this.failure);
      else this.connection?.deliver();
    });
    return 0;
  }
  readStop(): number {
    this.isReading = false;
    this.setActive(false);
    return 0;
  }
  ended(): void {
    this.isReading = false;
    this.setActive(false);
    this.read(uv('EOF'));
  }
  received(text: string): void {
    this.sockets.network.heard(text);
    this.bytesRead += text.length;
    const bytes = Buffer.allocUnsafeSlow(text.length);
    bytes.write(text, 'latin1');
    this.read(text.length, bytes);
  }
  private read(size: number, bytes?: Buffer): void {
    this.sockets.read(size);
    this.within(() => {
      if (this.ownBuffer === undefined || bytes === undefined) this.onread?.(bytes?.buffer);
      else this.readInto(bytes);
    });
  }
  /** Copies received data into the program's own buffer. */
  private readInto(bytes: Buffer): void {
    for (let at = 0; at < bytes.length;) {
      const buffer = this.ownBuffer as Uint8Array;
      const size = bytes.copy(buffer, 0, at);
      this.sockets.read(size);
      at += size;
      this.ownBuffer = this.onread?.() ?? buffer;
    }
  }
  useUserBuffer(buffer: Uint8Array): void {
    this.ownBuffer = buffer;
  }

  // Writing.

  writeBuffer(request: Request | null, bytes: Uint8Array): number | Request {
    return this.write(request, toLatin1(bytes));
  }
  private write(request: Request | null, bytes: string): number | Request {
    const { connection } = this;
    this.thread.assertRunning();
    this.sockets.wrote(bytes.length, false);
    if (this.failure !== 0 || connection === undefined || connection.state === 'closed') return uv('EPIPE');
    connection.write(bytes);
    this.bytesWritten += bytes.length;
    if (connection.queued <= SEND_BUFFER) return 0;
    // Since Node 24 the binding creates the request, and only if the write is asynchronous.
    const own = request ?? new WriteRequest();
    this.sockets.wrote(bytes.length, request !== null);
    this.thread.loop.hold(this.writes, true);
    this.writes.push({ request: own, until: connection.taken });
    return request === null ? own : 0;
  }
  acknowledged(bytes: number): void {
    while (this.writes[0] !== undefined && this.writes[0].until <= bytes + SEND_BUFFER) {
      const { request } = this.writes.shift() as { request: Request };
      this.thread.loop.after(0, () => request.answer(0, this, undefined));
      this.thread.loop.hold(this.writes, this.writes.length > 0);
    }
  }
  writev(request: Request | null, chunks: readonly unknown[], areBuffers: boolean): number | Request {
    let bytes = '';
    for (let i = 0; i < chunks.length; i += areBuffers ? 1 : 2) {
      const chunk = chunks[i] as string | Uint8Array;
      bytes += typeof chunk === 'string' ? encoded(chunk, chunks[i + 1] as BufferEncoding) : toLatin1(chunk);
    }
    return this.write(request, bytes);
  }
  writeUtf8String(request: Request | null, text: string): number | Request {
    return this.write(request, encoded(text, 'utf8'));
  }
  writeLatin1String(request: Request | null, text: string): number | Request {
    return this.write(request, encoded(text, 'latin1'));
  }
  writeAsciiString(request: Request | null, text: string): number | Request {
    return this.write(request, encoded(text, 'ascii'));
  }
  writeUcs2String(request: Request | null, text: string): number | Request {
    return this.write(request, encoded(text, 'utf16le'));
  }
  shutdown(request: Request): number {
    if (this.connection === undefined || this.connection.state === 'closed') return uv('ENOTCONN');
    this.connection.end();
    this.thread.loop.soon(() => request.answer(0));
    return 0;
  }

  // Closing.

  close(done?: () => void): void {
    this.sockets.open.delete(this);
    this.setActive(false);
    for (const holder of [this.writes, this.connecting ?? this]) this.thread.loop.hold(holder, false);
    if (this.port !== undefined) this.sockets.tcp.unlisten(this.port, this);
    this.connection?.close();
    if (done !== undefined) this.thread.loop.close(() => this.within(done));
  }
  reset(done?: () => void): number {
    this.connection?.reset();
    this.close(done);
    return 0;
  }

  // Addresses, and socket options that have no effect here.

  getsockname(out: SocketName): number {
    Object.assign(out, {
      address: this.sockets.network.address,
      port: this.connection?.port ?? this.port,
      family: 'IPv4',
    });
    return 0;
  }
  getpeername(out: SocketName): number {
    if (this.connection === undefined) return uv('ENOTCONN');
    Object.assign(out, { address: this.connection.peer, port: this.connection.peerPort, family: 'IPv4' });
    return 0;
  }
  setNoDelay(): number {
    return 0;
  }
  setKeepAlive(): number {
    return 0;
  }
  setSimultaneousAccepts(): number {
    return 0;
  }
}

/** Returns the bindings, by name. */
export function tcpBindings(thread: Thread, network: NetworkStack): NonNullable<Feature['bindings']> {
  const stream = bindingOf<StreamWrap>('stream_wrap');
  const sockets = new Sockets(thread, network, stream);
  class TCP extends TcpHandle {
    constructor(type: number) {
      super(sockets, type);
    }
  }
  sockets.newHandle = () => new TCP(CLIENT);
  class Pipe {
    constructor() {
      throw refusal('a Unix socket', 'listen on a port');
    }
  }
  const { constants } = bindingOf<{ readonly constants: object }>('tcp_wrap');
  return {
    tcp_wrap: () => ({ TCP, TCPConnectWrap: ConnectRequest, constants }),
    stream_wrap: () => ({
      ...stream,
      streamBaseState: sockets.state,
      WriteWrap: WriteRequest,
      ShutdownWrap: ShutdownRequest,
    }),
    pipe_wrap: () => ({ ...bindingOf('pipe_wrap'), Pipe }),
  };
}

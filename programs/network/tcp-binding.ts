/**
 * Implements the bindings of Node's lib/net.js (`tcp_wrap`, `stream_wrap`) on simulated connections.
 *
 * Names and semantics follow Node. A write that fits into the send buffer completes immediately. A larger one completes
 * when the peer has acknowledged enough data.
 */
import { bindingOf } from '../realm/internals.ts';
import { uv } from '../node/uv.ts';
import type { Feature, Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { SEND_BUFFER, type Connection, type Failure, type Reader } from './connection.ts';
import { Request } from './handle.ts';
import type { Network } from './network.ts';
import type { NetworkStack } from './stack.ts';
import { PENDING, StreamHandle, type Completion } from './stream-handle.ts';
import type { Listener, Tcp } from './tcp.ts';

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
  /** Creates the handle of an accepted connection, using the class that Node knows. */
  newHandle: () => TcpHandle = () => new TcpHandle(this, CLIENT);

  constructor(thread: Thread, network: NetworkStack) {
    this.thread = thread;
    this.network = network;
    this.tcp = network.tcp;
    thread.onEnd(() => this.open.forEach((handle) => handle.close()));
  }
}

class TcpHandle extends StreamHandle implements Reader, Listener {
  isReading = false;
  onconnection?: (status: number, handle: TcpHandle) => void;
  private port: number | undefined;
  private connection: Connection | undefined;
  private connecting: Request | undefined;
  private failure = 0;
  private readonly writes: { readonly done: Completion; readonly until: number }[] = [];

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
    request.dispatch('TCPCONNECTWRAP');
    const peer = this.sockets.network.route(address);
    if (peer === undefined) {
      this.thread.loop.after(0, () => request.complete(uv('ENETUNREACH'), this, request, false, false));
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
    this.thread.turn(() => request.complete(status, this, request, status === 0, status === 0));
  }
  failed(failure: Failure, wasOpening: boolean): void {
    const error = uv(failure === 'refused' ? 'ECONNREFUSED' : failure === 'timeout' ? 'ETIMEDOUT' : 'ECONNRESET');
    if (wasOpening) return this.connected(error);
    this.thread.loop.hold(this.writes, false);
    this.failure = error;
    for (const { done } of this.writes.splice(0)) this.thread.loop.after(0, () => done(error));
    if (this.isReading) this.emitEnd(error);
  }

  // Reading.

  readStart(): number {
    this.isReading = true;
    this.setActive(true);
    this.thread.loop.after(0, () => {
      if (this.failure !== 0 && this.isReading && this.connection?.state === 'closed') this.emitEnd(this.failure);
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
    this.emitEnd(uv('EOF'));
  }
  received(text: string): void {
    this.sockets.network.heard(text);
    this.emitData(text);
  }

  // Writing.

  protected doWrite(bytes: string, done: Completion): number {
    const { connection } = this;
    if (this.failure !== 0 || connection === undefined || connection.state === 'closed') return uv('EPIPE');
    connection.write(bytes);
    if (connection.queued <= SEND_BUFFER) return 0;
    this.thread.loop.hold(this.writes, true);
    this.writes.push({ done, until: connection.taken });
    return PENDING;
  }
  acknowledged(bytes: number): void {
    while (this.writes[0] !== undefined && this.writes[0].until <= bytes + SEND_BUFFER) {
      const { done } = this.writes.shift() as { done: Completion };
      this.thread.loop.after(0, () => done(0));
      this.thread.loop.hold(this.writes, this.writes.length > 0);
    }
  }
  protected doShutdown(done: Completion): number {
    if (this.connection === undefined || this.connection.state === 'closed') return uv('ENOTCONN');
    this.connection.end();
    this.thread.loop.soon(() => done(0));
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
  const sockets = new Sockets(thread, network);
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
    tcp_wrap: () => ({ TCP, TCPConnectWrap: Request, constants }),
    pipe_wrap: () => ({ ...bindingOf('pipe_wrap'), Pipe }),
  };
}

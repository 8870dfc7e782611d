/** Replaces `tcp_wrap`, the binding of Node's lib/net.js. Names and error numbers follow libuv on Linux. */
import { uv } from '../../os/base/linux.ts';
import { bindingOf } from '../realm/internals.ts';
import { trackWithClasses } from '../realm/patches.ts';
import { parseAddress, socketName, WILDCARD, type Family, type SocketName } from '../../os/network/address.ts';
import type { Connection } from '../../os/network/connection.ts';
import { Request } from './handle.ts';
import { SocketHandle, type Sockets } from './socket-handle.ts';
import type { Listener, TcpBinding } from '../../os/network/tcp.ts';

const CLIENT = 0;
const SERVER = 1;
/** The flags of `bind`. */
const IPV6_ONLY = 1;
const REUSE_PORT = 2;
/** The keep-alive delay in seconds that libuv uses if keep-alive was enabled before the socket existed. */
const EARLY_KEEP_ALIVE = 60;

/** All threads share this class, so that V8 does not recompile the code that uses handles for each of them. */
class TCP extends SocketHandle<Connection> {
  readonly #sockets: Sockets;
  /** Absent until the socket exists. */
  #family: Family | undefined;
  #binding: TcpBinding | undefined;
  #listener: Listener | undefined;
  /** libuv reports EADDRINUSE from the call that follows `bind`. */
  #delayedError = 0;
  #keepsAlive = false;
  #noDelay = false;
  #typeOfService = 0;

  constructor(sockets: Sockets, type: number) {
    super(sockets, type === SERVER ? 'TCPSERVERWRAP' : 'TCPWRAP');
    this.#sockets = sockets;
  }

  /** The socket or server, under the name that Node's handles have deprecated. */
  get owner(): unknown {
    return Reflect.get(this, bindingOf<{ readonly owner_symbol: symbol }>('symbols').owner_symbol);
  }

  protected createPeer(): TCP {
    const handle = new TCP(this.#sockets, CLIENT);
    handle.#family = this.#family;
    return handle;
  }

  bind(address: string, port: number, flags = 0): number {
    return this.#bind(4, address, port, flags & ~IPV6_ONLY);
  }
  bind6(address: string, port: number, flags = 0): number {
    return this.#bind(6, address, port, flags);
  }
  #bind(family: Family, text: string, port: number, flags: number): number {
    this.thread.assertRunning();
    const address = parseAddress(text, family);
    if (address === undefined || this.#binding !== undefined || this.stream !== undefined) return uv('EINVAL');
    this.#family = family;
    const isV6Only = (flags & IPV6_ONLY) !== 0;
    const isShared = (flags & REUSE_PORT) !== 0;
    const binding = this.network.tcp.bind({ address, port: port & 0xffff, isV6Only, isShared });
    if (typeof binding !== 'number') this.#binding = binding;
    else if (binding === uv('EADDRINUSE')) this.#delayedError = binding;
    else return binding;
    return 0;
  }

  listen(limit: number): number {
    this.thread.assertRunning();
    if (this.stream !== undefined) return uv('EINVAL');
    if (this.#binding === undefined && this.#delayedError === 0) this.bind(WILDCARD[4], 0);
    if (this.#binding === undefined || this.#listener !== undefined) return this.#delayedError;
    const listener = { ...this.#binding, ...this.startAccepting(), limit };
    const status = this.network.tcp.listen(listener);
    if (status === 0) this.#listener = listener;
    return status;
  }

  connect(request: Request, address: string, port: number): number {
    return this.#connect(4, request, address, port);
  }
  connect6(request: Request, address: string, port: number): number {
    return this.#connect(6, request, address, port);
  }
  #connect(family: Family, request: Request, text: string, port: number): number {
    this.thread.assertRunning();
    const address = parseAddress(text, family);
    if (address === undefined || (this.#family ?? family) !== family) return uv('EINVAL');
    if (this.stream !== undefined) return uv(this.stream.isConnecting ? 'EALREADY' : 'EISCONN');
    if (this.#delayedError !== 0) return this.startConnecting(request, 'TCPCONNECTWRAP', this.#delayedError);
    this.#family = family;
    const local = this.#binding ?? { address: WILDCARD[family], port: 0 };
    const connection = this.network.tcp.connect(local, { address, port: port & 0xffff });
    if (typeof connection === 'number') return connection;
    if (this.#keepsAlive) connection.setKeepAlive(true, EARLY_KEEP_ALIVE);
    connection.setNoDelay(this.#noDelay);
    return this.startConnecting(request, 'TCPCONNECTWRAP', connection);
  }

  reset(done?: () => void): number {
    this.thread.assertRunning();
    this.stream?.reset();
    this.close(done);
    return 0;
  }

  override release(): void {
    if (this.#listener !== undefined) this.network.tcp.unlisten(this.#listener);
    if (this.#binding !== undefined) this.network.tcp.unbind(this.#binding);
    this.#listener = this.#binding = undefined;
    super.release();
  }

  getsockname(out: SocketName): number {
    const family = this.#family;
    if (family === undefined || this.#delayedError !== 0) return this.#delayedError || uv('EBADF');
    Object.assign(out, socketName(family, this.stream ?? this.#binding ?? { address: WILDCARD[family], port: 0 }));
    return 0;
  }
  getpeername(out: SocketName): number {
    const { stream } = this;
    if (stream === undefined || stream.isConnecting || this.#family === undefined) return uv('ENOTCONN');
    Object.assign(out, socketName(this.#family, { address: stream.peer, port: stream.peerPort }));
    return 0;
  }

  setKeepAlive(isEnabled: boolean, seconds: number): number {
    this.#keepsAlive = Boolean(isEnabled);
    this.stream?.setKeepAlive(this.#keepsAlive, seconds);
    return 0;
  }
  setNoDelay(isEnabled: boolean): number {
    this.#noDelay = isEnabled;
    this.stream?.setNoDelay(isEnabled);
    return 0;
  }
  override joinWrites(): void {
    this.stream?.joinWrites();
  }
  setTypeOfService(value: number): number {
    this.#typeOfService = value;
    return 0;
  }
  getTypeOfService(): number {
    return this.#typeOfService;
  }
}

export function tcpBinding(sockets: Sockets): object {
  trackWithClasses(TCP);
  // Node's library defines properties on this function's prototype, which no handle inherits.
  function create(type: number): TCP {
    return new TCP(sockets, type);
  }
  Object.defineProperty(create, Symbol.hasInstance, { value: (value: unknown) => value instanceof TCP });
  return { ...bindingOf('tcp_wrap'), TCP: create, TCPConnectWrap: class TCPConnectWrap extends Request {} };
}

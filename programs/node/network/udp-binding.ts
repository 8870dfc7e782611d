/** Replaces `udp_wrap`, the binding of Node's lib/dgram.js. Names and error numbers follow libuv on Linux. */
import { uv } from '../../os/base/linux.ts';
import { bindingOf } from '../realm/internals.ts';
import {
  familyOf,
  isWildcard,
  parseAddress,
  socketName,
  WILDCARD,
  type Family,
  type SocketName,
} from '../../os/network/address.ts';
import { Handle, Request } from './handle.ts';
import { toLatin1 } from '../../os/network/segment.ts';
import type { Sockets } from './socket-handle.ts';
import { UDP_BUFFER, UdpSocket } from '../../os/network/udp.ts';

/** The flags of `bind`. */
const IPV6_ONLY = 1;
const REUSE_ADDRESS = 4;
const REUSE_PORT = 64;
const READS_PER_POLL = 32;
/** The smallest buffers that Linux grants. */
const MIN_BUFFER = { receive: 2304, send: 4608 };

class UdpHandle extends Handle {
  declare onmessage?: (size: number, handle: UdpHandle, bytes?: Buffer, from?: SocketName) => void;
  readonly #sockets: Sockets;
  readonly #socket: UdpSocket;
  readonly #poll = (): void => this.#read();
  /** Absent until the socket exists. */
  #family: Family | undefined;
  #isReading = false;
  #sendBuffer = UDP_BUFFER;

  constructor(sockets: Sockets) {
    super(sockets.thread, 'UDPWRAP');
    this.#sockets = sockets;
    this.#socket = new UdpSocket(sockets.network.udp, (isLocal) => (isLocal ? this.#schedule() : this.#read()));
    sockets.open.add(this);
  }

  // For IPv6, Node replaces each of these methods with its twin.

  bind(address: string, port: number, flags = 0): number {
    return this.#bind(4, address, port, flags);
  }
  bind6(address: string, port: number, flags = 0): number {
    return this.#bind(6, address, port, flags);
  }
  connect(address: string, port: number): number {
    return this.#connect(4, address, port);
  }
  connect6(address: string, port: number): number {
    return this.#connect(6, address, port);
  }
  send(_request: Request, parts: readonly Uint8Array[], _count: number, port: unknown, address: unknown): number {
    return this.#send(4, parts, port, address);
  }
  send6(_request: Request, parts: readonly Uint8Array[], _count: number, port: unknown, address: unknown): number {
    return this.#send(6, parts, port, address);
  }

  #bind(family: Family, text: string, port: number, flags: number): number {
    this.thread.assertRunning();
    const address = parseAddress(text, family);
    if (address === undefined) return uv('EINVAL');
    this.#family ??= family;
    const isShared = (flags & (REUSE_ADDRESS | REUSE_PORT)) !== 0;
    return this.#socket.bind({ address, port: port & 0xffff, isV6Only: (flags & IPV6_ONLY) !== 0, isShared });
  }

  #bindIfUnbound(family: Family, flags = 0): number {
    return this.#socket.binding === undefined ? this.#bind(family, WILDCARD[family], 0, flags) : 0;
  }

  #connect(family: Family, text: string, port: number): number {
    const address = parseAddress(text, family);
    if (address === undefined) return uv('EINVAL');
    return this.#bindIfUnbound(family) || this.#socket.connect({ address, port });
  }

  disconnect(): number {
    if (this.#socket.peer === undefined) return uv('ENOTCONN');
    this.#socket.peer = undefined;
    return 0;
  }

  /** Returns the number of bytes sent plus one, which is how Node marks a synchronous send. */
  #send(family: Family, parts: readonly Uint8Array[], port: unknown, text: unknown): number {
    this.thread.assertRunning();
    let to = this.#socket.peer;
    if (typeof port === 'number') {
      const address = parseAddress(String(text), family);
      if (address === undefined) return uv('EINVAL');
      to = { address, port };
    }
    if (to === undefined) return uv('EDESTADDRREQ');
    const data = parts.map(toLatin1).join('');
    return this.#bindIfUnbound(family) || this.#socket.send(data, to) || data.length + 1;
  }

  // Receiving.

  recvStart(): number {
    this.#isReading = true;
    this.setActive(true);
    if (this.#socket.isReadable) this.#schedule();
    return this.#bindIfUnbound(4);
  }
  recvStop(): number {
    this.#isReading = false;
    this.setActive(false);
    return 0;
  }

  #schedule(): void {
    this.#sockets.network.poller.schedule(this.#poll, this.thread.loop);
  }

  #read(): void {
    for (let reads = 0; this.#isReading && this.#socket.isReadable; reads++) {
      if (reads === READS_PER_POLL) return this.#schedule();
      const next = this.#socket.read();
      if (typeof next === 'number') this.within(() => this.onmessage?.(next, this));
      else {
        const bytes = Buffer.allocUnsafeSlow(next.data.length);
        bytes.write(next.data, 'latin1');
        this.#sockets.network.heard(next.data);
        this.within(() => this.onmessage?.(bytes.length, this, bytes, socketName(this.#family ?? 4, next)));
      }
    }
  }

  // Multicast and broadcast.

  addMembership(group: string, card?: string): number {
    return this.#setMembership(true, group, card);
  }
  dropMembership(group: string, card?: string): number {
    return this.#setMembership(false, group, card);
  }
  addSourceSpecificMembership(source: string, group: string, card?: string): number {
    return this.#setMembership(true, group, card, source);
  }
  dropSourceSpecificMembership(source: string, group: string, card?: string): number {
    return this.#setMembership(false, group, card, source);
  }

  #setMembership(isMember: boolean, text: unknown, card: unknown, sourceText?: string): number {
    const family = familyOf(String(text));
    const wildcard = WILDCARD[family];
    const [group, local, source] = [text, card ?? wildcard, sourceText ?? wildcard].map((one) =>
      parseAddress(String(one), family),
    );
    if (group === undefined || local === undefined || source === undefined) return uv('EINVAL');
    if (!this.#isInterface(local)) return uv('ENODEV');
    const status = this.#bindIfUnbound(family, REUSE_ADDRESS);
    return status || this.#socket.setMembership(isMember, group, sourceText === undefined ? undefined : source);
  }

  #isInterface(address: string): boolean {
    return familyOf(address) === 6 || isWildcard(address) || this.#sockets.network.isOwn(address);
  }

  setMulticastInterface(text: string): number {
    const address = parseAddress(text, familyOf(text));
    if (address === undefined) return uv('EINVAL');
    return this.#setOption(true) || (this.#isInterface(address) ? 0 : uv('EADDRNOTAVAIL'));
  }
  setMulticastTTL(ttl: number): number {
    return this.#setOption(ttl >= -1 && ttl <= 255, { multicastTtl: Math.abs(ttl | 0) });
  }
  setMulticastLoopback(isEnabled: number): number {
    return this.#setOption(true, { multicastLoopback: isEnabled !== 0 });
  }
  setBroadcast(isEnabled: number): number {
    return this.#setOption(true, { mayBroadcast: isEnabled !== 0 });
  }
  /** There are no routers, so the value has no effect. */
  setTTL(ttl: number): number {
    return this.#setOption(ttl >= 1 && ttl <= 255);
  }

  #setOption(isValid: boolean, values: Partial<UdpSocket> = {}): number {
    if (!isValid || this.#family === undefined) return uv(isValid ? 'EBADF' : 'EINVAL');
    Object.assign(this.#socket, values);
    return 0;
  }

  // Buffers and addresses.

  /** Returns the size if `size` is 0, and otherwise sets it. After an error, it fills in `context` and returns nothing. */
  bufferSize(size: number, isReceive: boolean, context: object): number | undefined {
    if (this.#family === undefined || size > 0x7fffffff) {
      const [code, message] =
        size > 0x7fffffff ? (['EINVAL', 'invalid argument'] as const) : (['EBADF', 'bad file descriptor'] as const);
      const syscall = `uv_${isReceive ? 'recv' : 'send'}_buffer_size`;
      return void Object.assign(context, { errno: uv(code), code, message, syscall });
    }
    if (size === 0) return isReceive ? this.#socket.receiveBuffer : this.#sendBuffer;
    // Linux doubles the size to allow for its own bookkeeping.
    const granted = 2 * Math.min(size, UDP_BUFFER);
    if (isReceive) this.#socket.receiveBuffer = Math.max(granted, MIN_BUFFER.receive);
    else this.#sendBuffer = Math.max(granted, MIN_BUFFER.send);
    return size;
  }
  getSendQueueSize(): number {
    return 0;
  }
  getSendQueueCount(): number {
    return 0;
  }
  getsockname(out: SocketName): number {
    const family = this.#family;
    if (family === undefined) return uv('EBADF');
    Object.assign(out, socketName(family, this.#socket.local ?? { address: WILDCARD[family], port: 0 }));
    return 0;
  }
  getpeername(out: SocketName): number {
    const { peer } = this.#socket;
    if (peer === undefined) return uv('ENOTCONN');
    Object.assign(out, socketName(this.#family ?? 4, peer));
    return 0;
  }
  /** Sockets have no descriptors, so there is none to adopt. */
  open(): number {
    return uv('ENOTSOCK');
  }

  close(done?: () => void): void {
    this.release();
    this.thread.loop.close(() => done && this.within(done));
  }

  /** Frees the kernel's resources. */
  release(): void {
    this.#sockets.open.delete(this);
    this.recvStop();
    this.#socket.close();
  }
}

export function udpBinding(sockets: Sockets): object {
  class UDP extends UdpHandle {
    constructor() {
      super(sockets);
    }
  }
  return { ...bindingOf('udp_wrap'), UDP, SendWrap: class SendWrap extends Request {} };
}

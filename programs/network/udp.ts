/**
 * A machine's UDP stack, used by Node's lib/dgram.js. A datagram is one message, and can be lost, duplicated or
 * reordered.
 */
import { AsyncResource } from 'node:async_hooks';
import { bindingOf } from '../realm/internals.ts';
import { uv } from '../node/uv.ts';
import type { Thread } from '../runtime/thread.ts';
import { Handle } from './handle.ts';
import type { Network } from './network.ts';
import type { Segment } from './segment.ts';
import type { SocketName } from './tcp-binding.ts';

const EVERYBODY = '255.255.255.255';
const FIRST_FREE_PORT = 49152;
const BUFFER = 212_992;

export class Udp {
  readonly network: Network;
  readonly bound = new Map<number, UdpHandle>();
  private lastPort = FIRST_FREE_PORT - 1;

  constructor(network: Network) {
    this.network = network;
  }

  freePort(): number {
    do this.lastPort++;
    while (this.bound.has(this.lastPort));
    return this.lastPort;
  }

  receive({ source, from, to, data = '' }: Segment): void {
    this.bound.get(to)?.receive(source, from, data);
  }
}

class UdpHandle extends Handle {
  onmessage?: (size: number, handle: UdpHandle, bytes: Buffer, from: SocketName) => void;
  private readonly udp: Udp;
  private port = 0;
  private peer: { readonly address: string; readonly port: number } | undefined;
  private isReading = false;

  constructor(thread: Thread, udp: Udp) {
    super(thread, 'UDPWRAP');
    thread.onEnd(() => this.close());
    this.udp = udp;
  }
  bind(_address: string, port: number): number {
    this.port = port === 0 ? this.udp.freePort() : port;
    if (this.udp.bound.has(this.port)) return uv('EADDRINUSE');
    this.udp.bound.set(this.port, this);
    return 0;
  }
  bind6(address: string, port: number): number {
    return this.bind(address, port);
  }
  connect(address: string, port: number): number {
    this.peer = { address, port };
    return 0;
  }
  connect6(address: string, port: number): number {
    return this.connect(address, port);
  }
  disconnect(): number {
    this.peer = undefined;
    return 0;
  }
  /** Returns the number of bytes sent plus one, which is how Node marks a synchronous send. */
  send(_request: object, parts: readonly (string | Uint8Array)[], _count: number, ...to: unknown[]): number {
    const [port, address] =
      typeof to[0] === 'number' ? (to as [number, string]) : [this.peer?.port, this.peer?.address];
    if (port === undefined || address === undefined) return uv('ENOTCONN');
    const bytes = Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : part)));
    const { network } = this.udp;
    const peers = address === EVERYBODY ? network.others : [network.route(address)];
    for (const peer of peers)
      if (peer !== undefined)
        network.transmit(peer, {
          source: network.address,
          kind: 'datagram',
          from: this.port,
          to: port,
          data: bytes.toString('latin1'),
        });
    return bytes.length + 1;
  }
  send6(request: object, parts: readonly (string | Uint8Array)[], count: number, ...to: unknown[]): number {
    return this.send(request, parts, count, ...to);
  }
  receive(address: string, port: number, data: string): void {
    if (!this.isReading) return;
    this.udp.network.heard(data);
    const from = { address, port, family: 'IPv4' };
    this.within(() => this.onmessage?.(data.length, this, Buffer.from(data, 'latin1'), from));
  }
  recvStart(): number {
    this.isReading = true;
    this.setActive(true);
    return 0;
  }
  recvStop(): number {
    this.isReading = false;
    this.setActive(false);
    return 0;
  }
  getsockname(out: SocketName): number {
    Object.assign(out, { address: this.udp.network.address, port: this.port, family: 'IPv4' });
    return 0;
  }
  getpeername(out: SocketName): number {
    if (this.peer === undefined) return uv('ENOTCONN');
    Object.assign(out, this.peer, { family: 'IPv4' });
    return 0;
  }
  close(done?: () => void): void {
    if (this.udp.bound.get(this.port) === this) this.udp.bound.delete(this.port);
    this.setActive(false);
    if (done !== undefined) this.thread.loop.close(() => this.within(done));
  }
  bufferSize(size: number): number {
    return size === 0 ? BUFFER : size;
  }
  getSendQueueSize(): number {
    return 0;
  }
  getSendQueueCount(): number {
    return 0;
  }
}

const WITHOUT_EFFECT = ['setBroadcast', 'setTTL', 'setMulticastTTL', 'setMulticastLoopback', 'setMulticastInterface'];
const UNKNOWN = [
  'addMembership',
  'dropMembership',
  'addSourceSpecificMembership',
  'dropSourceSpecificMembership',
  'open',
];
for (const name of WITHOUT_EFFECT) Object.defineProperty(UdpHandle.prototype, name, { value: () => 0 });
for (const name of UNKNOWN) Object.defineProperty(UdpHandle.prototype, name, { value: () => uv('ENOSYS') });

class SendRequest extends AsyncResource {
  constructor() {
    super('UDPSENDWRAP');
  }
}

export function udpBinding(thread: Thread, udp: Udp): object {
  class UDP extends UdpHandle {
    constructor() {
      super(thread, udp);
    }
  }
  return { ...bindingOf('udp_wrap'), UDP, SendWrap: SendRequest };
}

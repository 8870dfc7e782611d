/** A machine's UDP stack. A datagram is one message for each receiving machine, and can be lost, duplicated or reordered. */
import { uv } from '../base/linux.ts';
import {
  covers,
  familyOf,
  isBroadcast,
  isLoopback,
  isMulticast,
  isWildcard,
  overlaps,
  type Binding,
  type Endpoint,
} from './address.ts';
import type { Network } from './network.ts';
import { Ports } from './ports.ts';
import type { Draft, Segment } from './segment.ts';

/** net.core.rmem_default, which is also the limit of what a program can ask for. */
export const UDP_BUFFER = 212_992;
/** The memory that the kernel needs for a datagram besides its data. */
const OVERHEAD = 768;
const MAX_SIZE = { 4: 65_507, 6: 65_527 };

export interface UdpBinding extends Binding {
  /** Whether other sockets with `reuseAddr` or `reusePort` can bind the same port. */
  readonly isShared: boolean;
}

export interface Datagram extends Endpoint {
  readonly data: string;
}

export class Udp {
  readonly network: Network;
  /** The bound sockets by port, the latest first. */
  readonly bound = new Map<number, readonly UdpSocket[]>();
  /** The sockets that have joined a multicast group. */
  readonly members = new Set<UdpSocket>();
  readonly ephemeral: Ports;

  constructor(network: Network) {
    this.network = network;
    this.ephemeral = new Ports(network.now());
  }

  receive(segment: Segment): void {
    const { network } = this;
    const { source, from, to, target = network.address } = segment;
    // As on Linux, a socket also receives the groups that other sockets of its machine have joined.
    if (isMulticast(target) && ![...this.members].some((socket) => socket.hasJoined(target, source))) return;
    const matching = this.bound.get(to)?.filter((socket) => socket.accepts(segment, target)) ?? [];
    if (isMulticast(target) || isBroadcast(target)) return matching.forEach((socket) => socket.receive(segment));
    const best =
      matching.find(({ peer }) => peer !== undefined) ??
      matching.find(({ binding }) => binding?.address === target) ??
      matching[0];
    if (best !== undefined) return best.receive(segment);
    if (!segment.isProbe) return;
    const response: Draft = { kind: 'datagram', source: target, from: to, to: from, isUnreachable: true };
    if (segment.target !== undefined) response.target = source;
    network.transmit(source, response);
  }
}

export class UdpSocket {
  binding: UdpBinding | undefined;
  peer: Endpoint | undefined;
  mayBroadcast = false;
  multicastLoopback = true;
  multicastTtl = 1;
  receiveBuffer = UDP_BUFFER;
  private readonly udp: Udp;
  private readonly onReady: (isLocal: boolean) => void;
  /** The joined groups. A source-specific membership is followed by a space and the source. */
  private readonly groups = new Set<string>();
  private readonly inbox: Datagram[] = [];
  private used = 0;
  private error = 0;

  constructor(udp: Udp, onReady: (isLocal: boolean) => void) {
    this.udp = udp;
    this.onReady = onReady;
  }

  // These calls return 0 or a libuv error number.

  bind(wanted: UdpBinding): number {
    const { network, bound, ephemeral } = this.udp;
    const { address } = wanted;
    if (this.binding !== undefined) return uv('EINVAL');
    if (![isWildcard, isMulticast, isBroadcast].some((is) => is(address)) && !network.isOwn(address))
      return uv('EADDRNOTAVAIL');
    const port = wanted.port || ephemeral.pick();
    const others = bound.get(port ?? 0) ?? [];
    const conflicts = ({ binding }: UdpSocket): boolean =>
      binding !== undefined && overlaps(binding, wanted) && !(binding.isShared && wanted.isShared);
    if (port === undefined || others.some(conflicts)) return uv('EADDRINUSE');
    this.binding = { ...wanted, port };
    bound.set(port, [this, ...others]);
    ephemeral.retain(port);
    return 0;
  }

  connect({ address, port }: Endpoint): number {
    const route = this.route(address);
    if (typeof route === 'number') return route;
    this.peer = { address: route.target, port };
    return 0;
  }

  send(data: string, { address, port }: Endpoint): number {
    const { network } = this.udp;
    const route = this.route(address);
    if (data.length > MAX_SIZE[familyOf(address)]) return uv('EMSGSIZE');
    if (typeof route === 'number') return route;
    if (this.error !== 0) return this.takeError();
    const { source, target } = route;
    const segment: Draft = { kind: 'datagram', source, from: this.binding?.port ?? 0, to: port, data };
    const isForMany = isMulticast(target) || isBroadcast(target);
    if (isForMany || network.isOwn(target)) segment.target = target;
    // Only a connected socket learns that the port is closed.
    if (!isForMany && this.peer !== undefined) segment.isProbe = true;
    for (const peer of isForMany ? this.receiversOf(source, target) : [target]) network.transmit(peer, segment);
    network.flush();
    return 0;
  }

  setMembership(isMember: boolean, group: string, source?: string): number {
    const key = source === undefined ? group : `${group} ${source}`;
    if (!isMulticast(group)) return uv('EINVAL');
    if (this.groups.has(key) === isMember) return uv(isMember ? 'EADDRINUSE' : 'EADDRNOTAVAIL');
    if (isMember) this.groups.add(key);
    else this.groups.delete(key);
    this.udp.members.add(this);
    return 0;
  }

  /** The local end. A connected socket reports the source address of its route. */
  get local(): Endpoint | undefined {
    const route = this.peer && this.route(this.peer.address);
    return typeof route === 'object' && this.binding ? { ...this.binding, address: route.source } : this.binding;
  }

  private route(target: string): ReturnType<Network['route']> {
    const { network } = this.udp;
    const { address = '', isV6Only = false } = this.binding ?? {};
    if (isV6Only && familyOf(target) === 4) return uv('ENETUNREACH');
    if (isBroadcast(target) && !this.mayBroadcast) return uv('EACCES');
    if (familyOf(target) === 6 || !(isBroadcast(target) || isMulticast(target))) return network.route(address, target);
    return { source: isLoopback(address) ? address : network.address, target };
  }

  private receiversOf(source: string, target: string): readonly string[] {
    const { address, others } = this.udp.network;
    const leaves = !isLoopback(source) && (isBroadcast(target) || this.multicastTtl > 0);
    return [...(isBroadcast(target) || this.multicastLoopback ? [address] : []), ...(leaves ? others : [])];
  }

  // Receiving.

  hasJoined(group: string, source: string): boolean {
    return this.groups.has(group) || this.groups.has(`${group} ${source}`);
  }

  accepts({ source, from, isUnreachable }: Segment, target: string): boolean {
    const { binding, peer } = this;
    if (binding === undefined || !covers(binding, target)) return false;
    return peer === undefined ? !isUnreachable : peer.address === source && peer.port === from;
  }

  receive({ source, from, data = '', isUnreachable }: Segment): void {
    if (isUnreachable) this.error = uv('ECONNREFUSED');
    else if (this.used >= this.receiveBuffer) return;
    else {
      this.used += data.length + OVERHEAD;
      this.inbox.push({ address: source, port: from, data });
    }
    this.onReady(this.udp.network.isOwn(source));
  }

  get isReadable(): boolean {
    return this.error !== 0 || this.inbox.length > 0;
  }

  /** Returns a datagram or a libuv error number. The socket must be readable. */
  read(): Datagram | number {
    if (this.error !== 0) return this.takeError();
    const datagram = this.inbox.shift() as Datagram;
    this.used -= datagram.data.length + OVERHEAD;
    return datagram;
  }

  takeError(): number {
    const { error } = this;
    this.error = 0;
    return error;
  }

  close(): void {
    const { bound, members, ephemeral } = this.udp;
    members.delete(this);
    if (this.binding === undefined) return;
    const { port } = this.binding;
    const others = bound.get(port)?.filter((socket) => socket !== this) ?? [];
    if (others.length > 0) bound.set(port, others);
    else bound.delete(port);
    ephemeral.release(port);
    this.binding = undefined;
  }
}

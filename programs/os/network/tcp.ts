/** A machine's TCP stack: its listening ports and its connections. */
import { uv } from '../base/linux.ts';
import { covers, isLoopback, isWildcard, overlaps, type Binding, type Endpoint, type Ends } from './address.ts';
import { Connection, type ConnectionTable } from './connection.ts';
import type { Backlog, Network } from './network.ts';
import { Ports } from './ports.ts';
import type { Draft, Segment } from './segment.ts';

export interface TcpBinding extends Binding {
  /** Whether other sockets with `reusePort` can listen on the same port. */
  readonly isShared: boolean;
}

export interface Listener extends TcpBinding, Backlog<Connection> {
  /** The backlog argument of `listen`. Linux queues one connection more than this. */
  readonly limit?: number;
}

/** net.core.somaxconn */
const MAX_BACKLOG = 4096;

/** How long the last acknowledgement of a closed connection can be repeated. */
const TIME_WAIT = 60_000_000;

const keyOf = ({ address, port, peer, peerPort }: Ends): string => `${address} ${port} ${peer} ${peerPort}`;

const areSame = (a: Ends, b: Ends): boolean =>
  a.port === b.port && a.peerPort === b.peerPort && a.peer === b.peer && a.address === b.address;

export class Tcp implements ConnectionTable {
  readonly network: Network;
  readonly owing = new Set<Connection>();
  /** Whether ports or connections have changed since this flag was last cleared. */
  hasChanged = false;
  private readonly listeners = new Map<number, readonly Listener[]>();
  private readonly all = new Map<string, Connection>();
  /** The same connections. Most segments are found here, which needs no key to be built. */
  private readonly byTag = new Map<number, Connection>();
  /** The connections in TIME_WAIT by tag, oldest first. */
  private readonly closed = new Map<number, { readonly ack: number; readonly until: number }>();
  private readonly ephemeral: Ports;
  private lastTag = 0;
  /** On a host of containers, returns where a port of localhost leads. */
  private readonly publishedAt: ((port: number) => Endpoint | undefined) | undefined;

  constructor(network: Network, publishedAt?: Tcp['publishedAt']) {
    this.publishedAt = publishedAt;
    this.network = network;
    this.ephemeral = new Ports(network.now());
  }

  get connections(): Iterable<Connection> {
    return this.all.values();
  }

  get ports(): Iterable<number> {
    return this.listeners.keys();
  }

  /** Returns the binding with its port, or a libuv error number. libuv sets SO_REUSEADDR, so only listeners conflict. */
  bind(wanted: TcpBinding): TcpBinding | number {
    if (!isWildcard(wanted.address) && !this.network.isOwn(wanted.address)) return uv('EADDRNOTAVAIL');
    const port = wanted.port || this.ephemeral.pick();
    if (port === undefined || this.isTaken({ ...wanted, port })) return uv('EADDRINUSE');
    this.ephemeral.retain(port);
    return { ...wanted, port };
  }

  unbind({ port }: TcpBinding): void {
    this.ephemeral.release(port);
  }

  private isTaken(binding: TcpBinding): boolean {
    const others = this.listeners.get(binding.port) ?? [];
    return others.some((other) => overlaps(other, binding) && !(other.isShared && binding.isShared));
  }

  /** Returns 0, or a libuv error number. */
  listen(listener: Listener): number {
    if (this.isTaken(listener)) return uv('EADDRINUSE');
    this.listeners.set(listener.port, [...(this.listeners.get(listener.port) ?? []), listener]);
    this.hasChanged = true;
    return 0;
  }

  /** Resets the connections that the program has not accepted. */
  unlisten(listener: Listener): void {
    const others = this.listeners.get(listener.port)?.filter((other) => other !== listener) ?? [];
    if (others.length > 0) this.listeners.set(listener.port, others);
    else this.listeners.delete(listener.port);
    this.hasChanged = true;
    for (const connection of listener.waiting.splice(0)) connection.reset();
  }

  /** Returns the new connection, or a libuv error number. A local port of 0 selects a free one. */
  connect(local: Endpoint, wanted: Endpoint): Connection | number {
    const isVacant = (isLoopback(wanted.address) || isWildcard(wanted.address)) && !this.listeners.has(wanted.port);
    const remote = (isVacant ? this.publishedAt?.(wanted.port) : undefined) ?? wanted;
    const route = this.network.route(local.address, remote.address);
    if (typeof route === 'number') return route;
    const port = local.port || this.ephemeral.pick(remote.port);
    if (port === undefined) return uv('EADDRNOTAVAIL');
    const ends = { address: route.source, port, peer: route.target, peerPort: remote.port };
    if (this.all.has(keyOf(ends))) return uv('EADDRNOTAVAIL');
    const connection = this.add(ends);
    this.network.flush();
    return connection;
  }

  private add(ends: Ends, peerTag?: number): Connection {
    // Tags follow the time of the run, so that they also grow across reboots.
    this.lastTag = Math.max(this.lastTag + 1, this.network.now() * 16);
    const connection = new Connection(this, ends, this.lastTag, peerTag);
    this.all.set(keyOf(ends), connection);
    this.byTag.set(connection.tag, connection);
    this.ephemeral.retain(ends.port);
    this.hasChanged = true;
    return connection;
  }

  remove(connection: Connection, lastAck?: number): void {
    this.all.delete(keyOf(connection));
    this.byTag.delete(connection.tag);
    this.ephemeral.release(connection.port);
    this.hasChanged = true;
    if (lastAck === undefined || connection.isLocal) return;
    const { now } = this.network.loop;
    for (const [tag, { until }] of this.closed) {
      if (until > now) break;
      this.closed.delete(tag);
    }
    this.closed.set(connection.tag, { ack: lastAck, until: now + TIME_WAIT });
  }

  receive(segment: Segment): void {
    const { source: peer, from: peerPort, to: port, target: address = this.network.address, tag = 0 } = segment;
    const ends = { address, port, peer, peerPort };
    if (segment.kind !== 'connect') {
      const tagged = this.byTag.get(segment.peerTag ?? 0);
      const isCurrent = tagged !== undefined && areSame(tagged, ends) && (tagged.peerTag ?? tag) === tag;
      if (isCurrent && tagged.state === 'accepting' && segment.kind !== 'reset' && this.isFull(ends)) return;
      return isCurrent ? tagged.receive(segment) : this.reject(segment);
    }
    const known = this.all.get(keyOf(ends));
    if (known !== undefined) {
      if (known.peerTag === tag) return known.receive(segment);
      if (known.peerTag === undefined || tag < known.peerTag) return;
      // The peer has forgotten the old connection.
      known.fail(uv('ECONNRESET'));
    }
    if (!this.network.admits(peer)) return this.reject(segment);
    if (this.listenerFor(ends) === undefined) {
      this.warnOfLoopback(ends);
      return this.reject(segment);
    }
    if (this.isFull(ends)) return;
    const connection = this.add(ends, tag);
    connection.onReady = () => this.enqueue(connection);
  }

  private listenerFor({ address, port, peerPort }: Ends): Listener | undefined {
    const reachesLoopback = this.publishedAt !== undefined && !isLoopback(address);
    const matching =
      this.listeners
        .get(port)
        ?.filter((listener) => covers(listener, address) || (reachesLoopback && isLoopback(listener.address))) ?? [];
    return matching[peerPort % matching.length];
  }

  /** While a backlog is full, the segments of a handshake are dropped silently. */
  private isFull(ends: Ends): boolean {
    const { waiting = [], limit = MAX_BACKLOG } = this.listenerFor(ends) ?? {};
    return waiting.length > Math.min(limit >>> 0, MAX_BACKLOG);
  }

  /** Many servers listen on localhost by default, and the client's ECONNREFUSED does not reveal that. */
  private warnOfLoopback({ port, peer }: Ends): void {
    const local = this.listeners.get(port)?.find(({ address }) => isLoopback(address));
    if (local === undefined || this.network.isOwn(peer)) return;
    this.network.warn(
      `a connection from another machine to port ${port} was refused, because the server listens only on ` +
        `${local.address}. To accept it, configure the server to listen on 0.0.0.0.`,
    );
  }

  /** Hands a connection to its listener when the handshake has ended. */
  private enqueue(connection: Connection): void {
    connection.onReady = undefined;
    if (connection.state === 'closed') return;
    const listener = this.listenerFor(connection);
    if (listener === undefined) return connection.reset();
    listener.waiting.push(connection);
    listener.onReady(connection.isLocal);
  }

  /** Responds to a segment that belongs to no connection. */
  private reject({ kind, source, target, from, to, tag = 0, peerTag = 0, isProbe }: Segment): void {
    const { network } = this;
    const closed = this.closed.get(peerTag);
    const isInTimeWait = closed !== undefined && closed.until > network.loop.now;
    if (kind === 'reset' || (isInTimeWait && kind === 'ack' && !isProbe)) return;
    const response: Draft = { source: target ?? network.address, kind: 'reset', from: to, to: from };
    Object.assign(response, { tag: peerTag, peerTag: tag }, isInTimeWait && { kind: 'ack', ack: closed.ack });
    if (target !== undefined) response.target = source;
    network.transmit(source, response);
  }

  /** Sends the pending acknowledgements, or only those within this machine. */
  settle(isLocalOnly = false): void {
    if (this.owing.size === 0) return;
    for (const connection of this.owing) if (connection.isLocal || !isLocalOnly) connection.settle();
  }
}

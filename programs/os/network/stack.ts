/** A machine's network stack. It is part of the kernel, so it keeps working when the process has ended. */
import type { World } from '../../../sim/internal.ts';
import { uv } from '../base/linux.ts';
import type { EventLoop } from '../base/event-loop.ts';
import type { Program } from '../base/program.ts';
import type { Settings } from '../base/settings.ts';
import { familyOf, isLoopback, isWildcard, LOOPBACK, type Endpoint } from './address.ts';
import { middleboxOf } from './middlebox.ts';
import { Names } from './names.ts';
import type { Network, Route, Split, TrafficWatcher } from './network.ts';
import { Poller } from './poller.ts';
import type { Segment } from './segment.ts';
import { Tcp } from './tcp.ts';
import { Udp } from './udp.ts';
import type { UnixListeners } from './unix-socket.ts';

/** What the stack needs of its machine. */
export interface NetworkCard {
  readonly address: string;
  /** The IP address of each machine, by name. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly program: Program;
  readonly settings: Settings;
  /** The active `split-writes` faults. */
  readonly splitters: World['network']['splitters'];
  readonly watcher: TrafficWatcher | undefined;
  readDelay(): number;
  /** The kernel's timers. Their callbacks run outside any thread. */
  readonly loop: EventLoop;
  /** Returns the time of the run in microseconds, which can differ from the machine's clock. */
  now(): number;
  send(peer: string, segment: Segment): void;
  /** Adds a string and an integer to the machine's digest. */
  fold(text: string, detail: number): void;
  /** Adds a line to the machine's output. */
  print(line: string): void;
  /** Reports a lookup of a host name that no machine has. */
  lookupFailed(name: string): void;
}

export class NetworkStack implements Network {
  readonly loop: EventLoop;
  readonly address: string;
  readonly watcher: TrafficWatcher | undefined;
  readonly tcp: Tcp;
  readonly udp: Udp;
  readonly unix: UnixListeners = new Map();
  readonly names: Names;
  readonly poller: Poller;
  private readonly card: NetworkCard;
  /** The segments that this machine has sent to itself. They are not simulated messages, so no fault affects them. */
  private readonly loopback: Segment[] = [];
  private readonly warnings = new Set<string>();
  private isFlushing = false;

  constructor(card: NetworkCard) {
    this.card = card;
    this.loop = card.loop;
    this.address = card.address;
    this.watcher = card.watcher;
    this.tcp = new Tcp(this, card.program.hostPorts && ((port) => this.publishedAt(port)));
    this.udp = new Udp(this);
    const position = Object.values(card.addresses).indexOf(card.address);
    this.names = new Names(card.addresses, card.settings.names, () => card.now(), position, card.settings.successorOf);
    this.names.onUnknown = (name) => card.lookupFailed(name);
    const { containers } = card.settings;
    this.names.isListed = containers && ((machine) => containers.resolves(this.name, machine));
    this.poller = new Poller(card.loop);
  }

  private get name(): string {
    return this.nameOf(this.address) as string;
  }

  now(): number {
    return this.card.now();
  }

  admits(peer: string): boolean {
    const { containers } = this.card.settings;
    return containers === undefined || this.isOwn(peer) || containers.admits(this.nameOf(peer) as string, this.name);
  }

  receive(segment: Segment): void {
    if (segment.kind === 'datagram') this.watcher?.datagram('receives', segment.source, segment);
    (segment.kind === 'datagram' ? this.udp : this.tcp).receive(segment);
  }

  /** Whether a segment is a connection request or a datagram for a port without a socket. */
  isForClosedPort({ kind, to }: Segment): boolean {
    return kind === 'connect' ? ![...this.tcp.ports].includes(to) : kind === 'datagram' && !this.udp.bound.has(to);
  }

  /** Called after each turn and each segment. */
  settle(): void {
    this.tcp.settle();
    this.flush();
  }

  flush(): void {
    if (this.isFlushing || this.loopback.length === 0) return;
    this.isFlushing = true;
    while (this.loopback.length > 0) {
      for (const segment of this.loopback.splice(0)) this.receive(segment);
      this.tcp.settle(true);
    }
    this.isFlushing = false;
  }

  warn(text: string): void {
    if (!this.warnings.has(text)) this.card.print(`orrery: ${text}`);
    this.warnings.add(text);
  }

  isOwn(address: string): boolean {
    return address === this.address || isLoopback(address);
  }

  route(bound: string, to: string): Route | number {
    const family = familyOf(to);
    const own = this.isOwn(bound) ? bound : undefined;
    if (own !== undefined && familyOf(own) !== family) return uv('ENETUNREACH');
    const target = isWildcard(to) ? (own ?? LOOPBACK[family]) : to;
    if (isLoopback(target)) return { source: own ?? LOOPBACK[family], target };
    if (this.nameOf(target) === undefined) return uv('ENETUNREACH');
    return isLoopback(bound) && target !== this.address ? uv('EINVAL') : { source: own ?? this.address, target };
  }

  private publishedAt(port: number): Endpoint | undefined {
    const [host, target] = this.card.program.hostPorts?.[port]?.split(':') ?? [];
    const machine = host === undefined ? undefined : this.names.resolve(host)?.machines[0];
    return machine && { address: machine.address, port: Number(target) };
  }

  /** Returns the name of the machine that has this address. */
  nameOf(address: string): string | undefined {
    return this.names.machineAt(address);
  }

  get others(): readonly string[] {
    return Object.values(this.card.addresses).filter((address) => address !== this.address);
  }

  transmit(peer: string, segment: Segment): void {
    if (this.isOwn(peer)) return void this.loopback.push(segment);
    const { kind, from, to, seq = 0, ack = 0, data = '' } = segment;
    this.card.fold(data, Math.imul(from + 65_536 * to, 31) ^ Math.imul(seq, 8_191) ^ (ack << 3) ^ kind.length);
    if (kind === 'datagram') this.watcher?.datagram('sends', peer, segment);
    if (this.passesMiddlebox(peer, segment)) this.card.send(peer, segment);
  }

  split(peer: string, length: number): Split | undefined {
    let first: Split | undefined;
    for (const splitter of this.card.splitters) {
      const split = splitter(this.nameOf(peer) as string, this.nameOf(this.address) as string, length);
      if (split?.reset === true) return split;
      first ??= split;
    }
    return first;
  }

  readDelay(): number {
    return this.card.readDelay();
  }

  private passesMiddlebox(peer: string, segment: Segment): boolean {
    const { settings } = this.card;
    if (settings.idleTimeouts.size === 0 || segment.kind === 'datagram') return true;
    const timeoutAt = (address: string): number => settings.idleTimeouts.get(this.nameOf(address) ?? '') ?? Infinity;
    const timeout = Math.min(timeoutAt(this.address), timeoutAt(peer));
    return timeout === Infinity || middleboxOf(settings).forwards(segment, peer, this.now(), timeout);
  }

  /** Adds data that the program has read to the machine's digest. Another machine has already hashed what it sent. */
  heard(text: string, isFromPeer = false): void {
    this.card.fold(isFromPeer ? '' : text, text.length);
  }
}

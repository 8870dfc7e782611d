/** A machine's network stack. It is part of the kernel, so it keeps working when the process has ended. */
import type { EventLoop } from '../realm/event-loop.ts';
import type { Program } from '../runtime/program.ts';
import type { Settings } from '../runtime/settings.ts';
import type { Network } from './network.ts';
import type { Segment } from './segment.ts';
import { Tcp } from './tcp.ts';
import { Udp } from './udp.ts';

/** What the stack needs of its machine. */
export interface NetworkCard {
  readonly address: string;
  /** The IP address of each machine, by name. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly program: Program;
  readonly settings: Settings;
  /** The kernel's timers. Their callbacks run outside any thread. */
  readonly loop: EventLoop;
  /** Returns the time of the run in microseconds, which can differ from the machine's clock. */
  now(): number;
  send(peer: string, segment: Segment): void;
  /** Adds text to the machine's digest. */
  fold(text: string): void;
}

export class NetworkStack implements Network {
  readonly loop: EventLoop;
  readonly address: string;
  readonly tcp: Tcp = new Tcp(this);
  readonly udp: Udp = new Udp(this);
  private readonly card: NetworkCard;

  constructor(card: NetworkCard) {
    this.card = card;
    this.loop = card.loop;
    this.address = card.address;
  }

  receive(segment: Segment): void {
    (segment.kind === 'datagram' ? this.udp : this.tcp).receive(segment);
  }

  /** Called after each turn and each segment. */
  settle(): void {
    this.tcp.settle();
  }

  route(address: string): string | undefined {
    if (/^(127\.|0\.0\.0\.0$|::1?$)/.test(address)) return this.address;
    return this.nameOf(address) === undefined ? undefined : address;
  }

  lookUp(name: string): string | undefined {
    return name === 'localhost' ? '127.0.0.1' : this.card.addresses[name];
  }

  nameOf(address: string): string | undefined {
    const { addresses } = this.card;
    return Object.keys(addresses).find((name) => addresses[name] === address);
  }

  get others(): readonly string[] {
    return Object.values(this.card.addresses).filter((address) => address !== this.address);
  }

  transmit(peer: string, segment: Segment): void {
    this.card.fold(`${peer} ${segment.kind} ${segment.from} ${segment.to} ${segment.seq} ${segment.ack} `);
    this.card.fold(segment.data ?? '');
    this.card.send(peer, segment);
  }

  heard(text: string): void {
    this.card.fold(text);
  }
}

/** The services that a machine provides to its sockets. */
import type { EventLoop } from '../realm/event-loop.ts';
import type { Segment } from './segment.ts';

export interface Network {
  /** The kernel's timers. */
  readonly loop: EventLoop;
  /** The machine's own address. */
  readonly address: string;
  /**
   * Returns the address of the machine that `address` reaches, or undefined if there is no route. A loopback address
   * reaches this machine.
   */
  route(address: string): string | undefined;
  /** Resolves a host name. */
  lookUp(name: string): string | undefined;
  /** Returns the host name of an address. */
  nameOf(address: string): string | undefined;
  /** The addresses of all other machines. */
  readonly others: readonly string[];
  transmit(peer: string, segment: Segment): void;
  /** Adds data that the program has read from a socket to the machine's digest. */
  heard(text: string): void;
}

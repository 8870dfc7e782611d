/** What sockets need of their machine. */
import type { EventLoop } from '../machine/event-loop.ts';
import type { Segment } from './segment.ts';

export interface Network {
  readonly loop: EventLoop;
  /** The machine's own address. */
  readonly address: string;
  /** Address of the machine that `address` leads to, the machine itself for a loopback address; undefined: there is no way. */
  route(address: string): string | undefined;
  /** Address by name. */
  lookUp(name: string): string | undefined;
  /** Name by address. */
  nameOf(address: string): string | undefined;
  /** All other machines. */
  readonly others: readonly string[];
  transmit(peer: string, segment: Segment): void;
  /** Text that a program has read from a socket. */
  heard(text: string): void;
  /** An error that says what cannot run here. */
  refusal(what: string, instead: string): Error;
}

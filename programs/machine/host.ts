/** The services that the simulated world provides to a machine. */
import type { Segment } from '../network/segment.ts';

export type OutputStream = 'stdout' | 'stderr';

export interface Host {
  /** The machine's host name. */
  readonly name: string;
  /** The machine's clocks in microseconds: `monotonic` since boot, and `wall` since 1970. */
  monotonic(): number;
  wall(): number;
  /** Returns a random number in [0, 1). */
  random(): number;
  send(peer: string, segment: Segment): void;
  /** Prints one complete line. */
  print(line: string, stream: OutputStream): void;
  /** Records the version or digest of something that the run depends on. */
  uses(name: string, version: string): void;
  /** Reports that the program has exited. */
  exited(code: number): void;
}

/** The IP address of each machine, by name. */
export type Addresses = Readonly<Record<string, string>>;

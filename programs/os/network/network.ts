/** The services that a machine provides to its sockets. */
import type { EventLoop } from '../base/event-loop.ts';
import type { MachineObserver } from '../base/observer.ts';
import type { Segment } from './segment.ts';

/** The addresses at the two ends of a path. */
export interface Route {
  readonly source: string;
  readonly target: string;
}

/** Bytes, or the libuv error number that ends a stream, such as EOF. */
export type Input = string | number;

/** Delays or discards the cleartext at one end of a connection. */
export interface Valve {
  /** Calls `deliver` at once, in a later event of the machine, or never. The input keeps its order. */
  admit(input: Input, deliver: (input: Input) => void): void;
  /** Returns false if the write is discarded, or left to a later call of `write`. The program sees it succeed. */
  passes(bytes: string, write: () => void): boolean;
}

/** Watches the cleartext at one end of a connection, in order to name the steps of a program. */
export interface Tap {
  /** Present only in a run with experiments. The tap sees what the program reads and writes. */
  readonly valve?: Valve;
  /** `handle` is given by a Node program. */
  wrote(bytes: string, handle?: object): void;
  read(bytes: string): void;
  /** The program has closed or reset its end. */
  closed(): void;
  /** The program is about to learn that its attempt to connect has succeeded. */
  opened?(): void;
  /** The program is about to get this libuv error number, which can be EOF. */
  failed?(error: number): void;
  /** The program is about to learn that its socket has been closed. */
  released?(): void;
}

/** One end of a TCP connection. `peerTag` is known from the start only at the server. */
export interface TappedEnd {
  readonly port: number;
  readonly peer: string;
  readonly peerPort: number;
  readonly tag: number;
  readonly peerTag: number | undefined;
  /** Resets the connection at both ends. */
  sever(): void;
}

/** Watches the traffic between a machine and the others. */
export interface TrafficWatcher {
  readonly observer?: MachineObserver;
  tap(end: TappedEnd): Tap | undefined;
  datagram(verb: 'sends' | 'receives', peer: string, segment: Segment): void;
}

/** The byte at which a fault splits arriving data, and whether the connection breaks there. */
export interface Split {
  readonly offset: number;
  readonly reset: boolean;
}

export interface Network {
  /** The kernel's timers. */
  readonly loop: EventLoop;
  /** The machine's own address. */
  readonly address: string;
  /** Present only while the steps of the run are watched. */
  readonly watcher: TrafficWatcher | undefined;
  /** The addresses of all other machines. */
  readonly others: readonly string[];
  /** Returns the time of the run in microseconds, which can differ from the machine's clock. */
  now(): number;
  /** Whether the address belongs to this machine. */
  isOwn(address: string): boolean;
  /** Called for each connection attempt. Returns false if the machine refuses it although a port may be open. */
  admits(peer: string): boolean;
  /** Returns the route from a socket that is bound to `bound`, or a libuv error number. */
  route(bound: string, target: string): Route | number;
  /** Sends a segment. A segment for this machine waits for `flush`. */
  transmit(peer: string, segment: Segment): void;
  /** Returns how a fault splits `length` bytes that arrive from another machine, if one does. */
  split(peer: string, length: number): Split | undefined;
  /** Returns the microseconds for which the data that arrives now stays unread. It is 0 unless the run varies its timing. */
  readDelay(): number;
  /** Delivers the segments that this machine has sent to itself. */
  flush(): void;
  /** Reports a likely mistake in the scenario, once per boot. */
  warn(text: string): void;
}

/** A connected TCP or Unix socket in the kernel. No call blocks. Bytes are latin1 strings. */
export interface ByteStream {
  /** Called when the result of `read`, `write` or `isConnecting` may have changed. */
  onReady: (() => void) | undefined;
  /** Whether the peer is on the same machine. */
  readonly isLocal: boolean;
  readonly tap?: Tap | undefined;
  readonly isConnecting: boolean;
  readonly isReadable: boolean;
  /** Whether `write` would accept bytes or fail. */
  readonly isWritable: boolean;
  /** Returns data, or a libuv error number such as EOF. The stream must be readable. */
  read(limit: number): string | number;
  /** Returns the number of bytes that fit into the send buffer, or a libuv error number. */
  write(bytes: string): number;
  /** Returns and clears the pending error, or returns 0. */
  takeError(): number;
  /** Closes the sending side. */
  end(): void;
  close(): void;
}

/** The connections that a listening socket has not accepted yet. */
export interface Backlog<S extends ByteStream> {
  readonly waiting: S[];
  readonly onReady: (isLocal: boolean) => void;
}

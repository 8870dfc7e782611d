/** What one process of a service can use of its machine. */
import type { Context } from '../../sim/index.ts';
import type { ProgramState } from '../os/machine/state.ts';
import type { Thread } from '../node/runtime/thread.ts';

/** One command, query or API call, as reports show it. The texts are functions, because most runs never need them. */
export interface ServiceRequest {
  /** Reports that the request is blocked, such as by `a row lock`. A lock has `holders`, even if they are unknown. */
  waits(reason: string, holders?: readonly string[]): void;
  /** Reports that the request is no longer blocked. `ends` implies it. */
  resumes(): void;
  /** `rare` describes an allowed but rare behaviour that the response shows, such as a short page. */
  ends(result: Description, isError?: boolean, rare?: string): void;
}

/** The part of a host that a real machine also has, so that a server can be compared with the original on a real port. */
export interface ServerHost {
  /** The machine's host name. */
  readonly name: string;
  /** Returns the machine's own version of one of Node's modules, such as `net`, `fs` or `http`. */
  require<T>(id: string): T;
  /** Returns the machine's wall clock, in microseconds since 1970. */
  wall(): number;
  /** Returns the machine's monotonic clock, in microseconds. */
  monotonic(): number;
  /** Returns a random number in [0, 1). */
  random(): number;
  /** Runs `act` after `delay` microseconds, and returns a function that cancels it. */
  after(delay: number, act: () => void): () => void;
  /**
   * Reports that something of a client, such as a lock or a session, expires in `delay` microseconds.
   * @internal
   */
  noteExpiry?(delay: number): void;
  /** Returns the name of a client's session in reports, such as `api-1:33012`, for the peer of a socket. */
  sessionOf(peer: { readonly remoteAddress?: string | undefined; readonly remotePort?: number | undefined }): string;
  /** Reports the start of a request. */
  request(session: string, text: Description): ServiceRequest;
  /** Adds a line to the machine's output. */
  log(line: string): void;
  /**
   * Reports that Orrery cannot do what the real server would, so that the run gets no verdict. `reason` says what is
   * missing and what the user can do.
   */
  gap(reason: string): void;
}

export interface ServiceHost extends ServerHost {
  readonly thread: Thread;
  /** The node's context, for its metrics and its disk. */
  readonly ctx: Context<ProgramState>;
}

/** Formats a request or a response. It may abbreviate long values, unless `isWhole` is set. */
export type Description = (isWhole?: boolean) => string;

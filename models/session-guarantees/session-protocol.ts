/** The messages that the clients and servers of a weakly consistent store exchange. */
import type { VersionVector } from '../versioning/version-vector.ts';

/** A write that a server has accepted. It never changes afterwards. */
export interface AcceptedWrite {
  readonly key: string;
  readonly value: string | number;
  /** The server that accepted the write. `number` is the write's sequence number on that server, starting at 1. */
  readonly server: string;
  readonly number: number;
  /** The write's Lamport timestamp, which exceeds those of all writes known to the server or the session. */
  readonly counter: number;
}

export interface SessionReadReply {
  /** The value, or null if this server knows of no write to the key. */
  readonly value: string | number | null;
  /** The server's version vector at the time of the response. */
  readonly vector: VersionVector;
  /** The server's Lamport clock. */
  readonly clock: number;
}

/** The identifier and Lamport timestamp that a server assigned to a write. */
export type Accepted = Pick<AcceptedWrite, 'server' | 'number' | 'counter'>;

export interface SessionServerProtocol {
  /** Reads a key. Fails with `behind` if the server's version vector does not cover `needs`. */
  read(request: { readonly key: string; readonly needs: VersionVector }): SessionReadReply;
  /**
   * Writes a key and returns the write's identifier. Fails like `read`. `session` and `seq` identify the request, so a
   * duplicate is accepted only once.
   */
  write(request: {
    readonly key: string;
    readonly value: string | number;
    readonly needs: VersionVector;
    /** The session's Lamport clock, which orders the write after everything that the session has read and written. */
    readonly clock: number;
    readonly session: string;
    readonly seq: number;
  }): Accepted;
  /** Anti-entropy: requests the writes that `vector` does not cover. */
  ask(message: { readonly from: string; readonly vector: VersionVector }): void;
  /** Anti-entropy: delivers writes in the order in which the sender learnt of them. */
  tell(message: { readonly writes: readonly AcceptedWrite[] }): void;
}

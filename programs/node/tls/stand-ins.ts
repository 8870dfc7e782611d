/**
 * OpenSSL's random numbers cannot be seeded. Programs and the simulated network therefore see deterministic stand-ins
 * for everything that depends on them, and the real values stay in tables that the machines of one run share.
 */
import { createHash } from 'node:crypto';
import type { Failure } from './verify.ts';

/** The facts about one end of a connection that a resumed session needs. */
export interface Endpoint {
  /** Whether it is the server of a simulated service, such as PostgreSQL. */
  readonly isService?: boolean;
  /** The lifetime of the sessions that this end issues, in microseconds. */
  readonly sessionLifetime: number;
  /** The result of verifying the peer's certificate, once it is known. */
  verdict?: { readonly failure: Failure | undefined };
  /** The session that this end tries to resume. */
  offered?: Session | undefined;
}

export interface Session {
  readonly real: Buffer;
  readonly standIn: string;
  /** The wall-clock time in microseconds. */
  readonly expires: number;
  /** The ends of the connection in which the session was issued. */
  readonly client: Endpoint | undefined;
  readonly server: Endpoint | undefined;
}

export interface SentRecord {
  readonly real: Buffer;
  readonly standIn: string;
  readonly sender: Endpoint;
}

export class StandIns {
  /** The records that have been sent but not yet received, by identifier. */
  readonly records = new Map<string, SentRecord>();
  /** The sessions that programs have seen, by stand-in. */
  readonly sessions = new Map<string, Session>();
  readonly #seeds = new Map<string, number>();
  #count = 0;

  /** Returns a number that is unique within the run. */
  nextId(): number {
    return ++this.#count;
  }

  /** Returns bytes that look random and are unique within the run. */
  uniqueBytes(length: number): Buffer {
    return expand(this.nextId(), length);
  }

  /** Returns equal stand-ins for equal secrets. The secret must be too long to repeat by chance. */
  of(secret: Buffer, length: number = secret.length): Buffer {
    const key = secret.toString('latin1');
    if (!this.#seeds.has(key)) this.#seeds.set(key, this.nextId());
    return expand(this.#seeds.get(key) as number, length);
  }
}

const expand = (seed: number, outputLength: number): Buffer =>
  createHash('shake256', { outputLength }).update(`tls ${seed}`).digest();

const ofRuns = new WeakMap<object, StandIns>();

export function standInsOf(run: object): StandIns {
  if (!ofRuns.has(run)) ofRuns.set(run, new StandIns());
  return ofRuns.get(run) as StandIns;
}

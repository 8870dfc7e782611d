/** The decoded commands and queries that services, such as `redis()`, have handled in a recorded run. */
import type { Micros } from '../base/time.ts';

/** The key under which an actor names the service, such as `db`, to which its node belongs. */
export const SERVICE_NAME: unique symbol = Symbol.for('orrery.serviceName');

/** A period in which a request was blocked. */
export interface RequestWait {
  readonly at: Micros;
  /** Absent if the wait never ended. */
  readonly until?: Micros;
  /** What the request waited for, such as `a row lock`. */
  readonly reason: string;
  /** Set if it waited for a lock, as opposed to a message or a timer. */
  readonly isLock?: true;
  /** The sessions that blocked it. */
  readonly holders?: readonly string[];
}

/** One command, query or API call. Long texts are truncated. */
export interface RecordedRequest {
  readonly at: Micros;
  /** The machine that received it. */
  readonly node: string;
  /** The client's connection, such as `api-1:33012`. */
  readonly session: string;
  readonly text: string;
  /** The trace row of its start, or 0 if that was not recorded. */
  readonly row: number;
  /** Absent if the request was still open when its server or the run ended. */
  readonly endedAt?: Micros;
  readonly result?: string;
  /** Set if the response was an error, such as a unique violation. */
  readonly isError?: true;
  /** The allowed but rare behaviour that the response shows, such as a short page. */
  readonly rare?: string;
  readonly waits?: readonly RequestWait[];
}

/** The requests of all services, in the order of their start. */
export interface RequestLog {
  requests: RecordedRequest[];
  /** The number of requests that were dropped to bound the size. */
  omitted: number;
  /** The total length of the kept texts and results. */
  characters: number;
}

/** The access of a service to the recording of a run. */
export interface RequestRecording {
  readonly log: RequestLog;
  /** Whether notes go to a listener. They then need no limit on their length. */
  readonly isStreamed?: boolean;
  /** Adds a note to the trace and returns its row, or 0 if the trace does not keep it. */
  note(text: string, stage?: 'request' | 'wait' | 'response'): number;
}

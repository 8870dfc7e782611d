/** The requests and calls of a recording. They are built from spans, and later steps complete them in place. */
import type { Micros } from '../../sim/index.ts';
import type { Span } from '../base/span.ts';

/** `external` is a callee without spans of its own, such as a database. */
export type Role = 'service' | 'consumer' | 'external';

/** One request or message, as the service that handled it saw it. */
export interface Request {
  service: string;
  role: Role;
  /** The database, cache or broker, for an external callee. */
  readonly system: string | undefined;
  /** The queue or topic, for a consumer. */
  destination: string | undefined;
  readonly instance: string;
  operation: string;
  readonly start: Micros;
  end: Micros;
  isError: boolean;
  /** Whether only the caller's span shows this request, although its service records spans. */
  isLost: boolean;
  /** The time by which it reached its span later than the fastest requests of the same caller. */
  delay: Micros | undefined;
  /** The time from the start of the calling request, or from the end of its previous call, to this call. */
  gap: Micros | undefined;
  /** In order of their start. */
  calls: Call[];
  /** The number of its service and then of its operation, which the model assigns. A map of all requests would be slow. */
  group: number;
}

/** One attempt of a call, on the caller's clock. */
export interface Attempt {
  start: Micros;
  end: Micros;
  readonly isError: boolean;
  readonly hasResponse: boolean;
  /** Whether the caller recorded it. Otherwise its times are those of the callee, corrected for clock skew. */
  readonly hasSpan: boolean;
  readonly callee: Request;
}

export interface Call {
  readonly attempts: [Attempt, ...Attempt[]];
  /** Whether the caller does not wait for it. */
  isAsync: boolean;
}

/** A request that no recorded service caused. */
export interface Entry {
  readonly request: Request;
  /** The number of requests that it stands for, which is above 1 in a sampled recording. */
  readonly weight: number;
  /** The call of an instrumented client or load generator. `request` is its last attempt. */
  readonly call: Call | undefined;
}

export interface Recording {
  readonly entries: readonly Entry[];
  /** The precision of start times. */
  readonly resolution: Micros;
  readonly traces: number;
  /** Describes the defects of the recording and how they were handled. */
  readonly notes: readonly string[];
}

/** Returns the request that a span records, without its calls. */
export function newRequest(
  { operation, start, end, isError }: Span,
  {
    service,
    role,
    system,
    destination,
    instance,
  }: Pick<Request, 'service' | 'role' | 'system' | 'destination' | 'instance'>,
): Request {
  return {
    service,
    role,
    system,
    destination,
    instance,
    operation,
    start,
    end,
    isError,
    isLost: false,
    delay: undefined,
    gap: undefined,
    calls: [],
    group: 0,
  };
}

export const durationOf = ({ start, end }: { readonly start: Micros; readonly end: Micros }): Micros => end - start;

export const lastAttempt = ({ attempts }: Call): Attempt => attempts[attempts.length - 1] as Attempt;
export const startOf = ({ attempts }: Call): Micros => attempts[0].start;
export const endOf = (call: Call): Micros => lastAttempt(call).end;
export const calleeOf = (call: Call): Request => lastAttempt(call).callee;

/** Returns the request of each attempt. */
export const requestsOf = ({ request, call }: Entry): readonly Request[] =>
  call?.attempts.map(({ callee }) => callee) ?? [request];

/** Returns the entries' requests and all that they cause, each after its caller. */
export function allRequests(entries: readonly Entry[]): readonly Request[] {
  const requests = entries.flatMap(requestsOf);
  for (const { calls } of requests)
    for (const { attempts } of calls) for (const { callee } of attempts) requests.push(callee);
  return requests;
}

/** The inputs and results of estimating a service's concurrency and work. */
import type { Micros } from '../../sim/index.ts';

/** One request or message, as the service that handled it saw it. All times are on that instance's clock. */
export interface Job {
  readonly instance: string;
  readonly endpoint: string;
  /** The start and end of its server or consumer span. */
  readonly start: Micros;
  readonly end: Micros;
  /**
   * The time by which it reached its span later than the fastest requests of the same caller, which includes any wait
   * before the span starts, as in Node's event loop or a message queue. It is undefined without a span of the caller.
   */
  readonly delay: Micros | undefined;
  /** The time since its caller's previous step, which limits how long it can have waited before its span. */
  readonly gap?: Micros | undefined;
  /** The intervals in which it waited for at least one call, in order and without overlaps. */
  readonly waits: readonly (readonly [from: Micros, to: Micros])[];
  /** The calls that make up those waits, in order of their start. */
  readonly calls?: readonly { readonly callee: string; readonly during: readonly [from: Micros, to: Micros] }[];
}

/** An estimate, and the lowest and highest values that the recording allows. `high` can be Infinity. */
export interface Range {
  readonly value: number;
  readonly low: number;
  readonly high: number;
}

export interface FittedTime {
  /** The distribution, as a YAML value on one line. */
  readonly text: string;
  readonly mean: Micros;
  /** The fraction by which the true mean may differ. */
  readonly error: number;
}

export interface EndpointWork {
  /** The time for which a request holds a core, without queueing. */
  readonly serviceTime: FittedTime;
  /** The further time for which it waits without a core or a call, if the recording shows one. */
  readonly latency?: FittedTime;
}

export interface Capacity {
  readonly instances: number;
  /** The number of requests that one instance works on at a time. */
  readonly cores: Range;
  /** The number of requests in progress per instance, including those that wait for calls. */
  readonly threads?: Range;
  /** One sentence on the evidence for the concurrency, for a comment in the design. */
  readonly evidence: string;
  /** The same for the threads. */
  readonly threadsEvidence?: string;
  /** The precision of the start times, if it is too coarse to show which jobs overlapped. */
  readonly rounding?: Micros;
  readonly endpoints: ReadonlyMap<string, EndpointWork>;
}

export interface CapacityOptions {
  /** The precision of start times. OpenTelemetry for JavaScript records them in milliseconds. */
  readonly resolution: Micros;
  /** The fraction of the traces that the recording has. Below 1, it does not show queues. */
  readonly sampling: number;
  /** Whether the jobs are messages, which hold their worker while they wait for calls. */
  readonly isConsumer: boolean;
  /** Whether the jobs are spans of the callers, so that any wait before a span was in the caller. */
  readonly isExternal?: boolean;
  /** The concurrency, if the user has stated it. */
  readonly cores?: number | undefined;
}

/** A learned design, before it is written as YAML. Its names are valid and unique. */
import type { Micros } from '../../sim/index.ts';
import type { Capacity, FittedTime } from '../base/estimate.ts';
import type { RateStep } from './load.ts';
import type { Policy } from './policies.ts';

export interface LearnedCall extends Policy {
  readonly to: string;
  readonly endpoint: string | undefined;
  readonly share: number;
  readonly times: number;
  readonly isParallel: boolean;
  readonly isAsync: boolean;
  readonly isOptional: boolean;
  /** Whether it goes to a random instance of the callee. */
  readonly isRandom: boolean;
  readonly cache: string | undefined;
  readonly networkDelay: FittedTime | undefined;
}

export interface LearnedEndpoint {
  readonly name: string;
  /** The names of its operations in the recording. */
  readonly description: string;
  readonly serviceTime: FittedTime;
  readonly latency: FittedTime | undefined;
  readonly errorRate: number;
  readonly calls: readonly LearnedCall[];
}

export type ComponentType = 'server' | 'workers' | 'cache' | 'sql database' | 'kv store';

export interface LearnedComponent {
  readonly name: string;
  readonly type: ComponentType;
  readonly note: string | undefined;
  readonly capacity: Capacity;
  /** The fields of a single endpoint are written as those of the component. */
  readonly endpoints: readonly LearnedEndpoint[];
  /** The queue of workers. */
  readonly queue: string | undefined;
  /** Whether one request publishes to that queue from several places. */
  readonly isQueueShared: boolean;
  readonly hitRate: number | undefined;
}

export interface LearnedClients {
  readonly name: string;
  readonly to: string;
  readonly policy: Policy;
  readonly isRandom: boolean;
  readonly rates: readonly RateStep[];
  readonly sendsWrites: boolean;
  /** It is empty if the callee has one endpoint. */
  readonly mix: readonly (readonly [endpoint: string, share: number])[];
}

export interface Measurement {
  readonly name: string;
  readonly perSecond: number;
  readonly requests: number;
  readonly p50: Micros;
  readonly p95: Micros;
  readonly p99: Micros;
  readonly errorRate: number;
}

export interface LearnedDesign {
  /** The time for which the clients send requests. */
  readonly length: Micros;
  readonly recordedLength: Micros;
  /** The longest recorded request or call. */
  readonly longest: Micros;
  readonly clients: readonly LearnedClients[];
  readonly components: readonly LearnedComponent[];
  readonly recorded: readonly Measurement[];
  readonly notes: readonly string[];
}

/** A prediction as plain data. Durations are in µs, and rates that have no unit in their name are fractions from 0 to 1. */
import type { UncertainField } from '../../design/index.ts';
import type { Range } from '../base/estimate.ts';

export type { Range };

/** `backlog` is the mean number of messages that wait in a queue. */
export type Metric = 'p50Us' | 'p95Us' | 'p99Us' | 'errorRate' | 'throughputPerSecond' | 'backlog';

/** A metric that does not apply, or that was not observed, is absent. Latencies cover successful requests. */
export type Metrics<T = number> = Readonly<Partial<Record<Metric, T>>>;

export interface Subject {
  readonly name: string;
  /** A `component` is measured by its callers, or by its jobs. The latencies of a `queue` are those of waiting messages. */
  readonly kind: 'clients' | 'endpoint' | 'component' | 'queue';
}

export interface PredictedRow extends Subject {
  readonly predicted: Metrics<Range>;
  readonly recorded?: Metrics;
  /** The design as written, at the recorded load. Present with `recorded`. */
  readonly replayed?: Metrics;
  /** The metrics in which the replay differs from the recording by more than chance explains. */
  readonly disagrees: readonly Metric[];
  /** The predicted metrics for which a run or the recording has too few requests, so that their ranges mean little. */
  readonly tooFewRequests: readonly Metric[];
}

export interface Saturation {
  readonly component: string;
  /** The resource with the highest utilisation, such as `cpu` or `threads`. */
  readonly resource: string;
  /** The utilisation at the predicted load. Above 1, it is the demand that the component cannot meet. */
  readonly utilisation: Range;
  /** The factor for the design's load at which the utilisation reaches 1. It is Infinity without a limit. */
  readonly load: Range;
  /** The same load in requests per second, of all client groups together. */
  readonly ratePerSecond: Range;
}

/** Retry storms below the saturation load. */
export interface Collapse {
  /** The lowest factor for the design's load at which a run with the estimates collapsed, or Infinity. */
  readonly lowestLoad: number;
  /** The number of runs with the estimates that collapsed at the predicted load. */
  readonly collapsedRuns: number;
  /** Whether a run at an end of the uncertain values collapsed at the predicted load. */
  readonly isPossible: boolean;
}

/** The latency and the errors of a client group at one load, with the lowest and highest result of its runs. */
export interface CurvePoint {
  readonly clients: string;
  readonly load: number;
  readonly latency: Metrics<Range>;
  readonly errorRate: Range | undefined;
  /** The number of runs with the estimates that ended in a retry storm. */
  readonly collapsedRuns: number;
}

export interface PredictionWarning {
  readonly code: 'undetermined' | 'collapse' | 'saturated' | 'replay-disagrees' | 'faults';
  readonly message: string;
}

export interface UncertainValue extends UncertainField {
  /** For a distribution, the means of its estimate and of its two ends. */
  readonly meanUs?: Range;
}

export interface Prediction {
  /** The factor for the design's load. */
  readonly load: number;
  /** The number of runs with the estimates, and at each end of the uncertain values. */
  readonly replications: number;
  /** The length of one run. */
  readonly durationUs: number;
  readonly uncertain: readonly UncertainValue[];
  readonly rows: readonly PredictedRow[];
  /** In the order in which the components saturate. */
  readonly saturation: readonly Saturation[];
  /** Absent if no run collapsed. */
  readonly collapse?: Collapse;
  /** Empty unless it was requested. */
  readonly curve: readonly CurvePoint[];
  readonly warnings: readonly PredictionWarning[];
}

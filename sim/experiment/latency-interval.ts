/**
 * The 95 % confidence interval of a mean latency. Student's interval assumes that run means are normal and unbiased; under high load they are
 * neither, and both errors make it miss the true mean from below.
 *
 * - Skew. Rare long queues make most run means too low and a few much too high. The quantiles of t are corrected for that skewness by the
 *   Cornish-Fisher expansion (Johnson, "Modified t tests and confidence intervals for asymmetrical populations", 1978; Hall, The Bootstrap and
 *   Edgeworth Expansion, 1992). A few run means cannot show their skewness, so it is derived from their batch means, taken as an AR(1) process.
 * - Initialisation bias. Every run starts with empty queues. For runs without faults the interval is computed without the first three
 *   correlation times (replication/deletion: Law, Simulation Modeling and Analysis, §9.5). A run with faults has no steady state to estimate.
 *
 * The reported mean stays that of the whole runs. The corrected interval is not symmetric around it, so `halfWidth` is its longer side.
 * Simplification: the kurtosis term of the expansion is left out.
 */
import { ln, sqrt } from '../base/maths.ts';
import type { Micros } from '../base/time.ts';
import { clientGroups, userRequests } from '../history/client-groups.ts';
import type { RunResult } from '../run/result.ts';
import { estimate, studentT, Z_975, type Estimate } from './estimate.ts';
import { BATCHES, BatchMeans, type BatchVariation } from './batch-means.ts';

const OVERALL = 'latency.mean';

/** After three correlation times, e^-3 = 5 % of the initial state is left. */
const CORRELATION_TIMES = 3;

/** Collects the batch means behind each mean latency that an experiment reports. */
export class LatencyIntervals {
  readonly #overall = new BatchMeans();
  /** The batch means by metric name. Only the requested metrics are kept. */
  readonly #scoped: ReadonlyMap<string, BatchMeans>;
  readonly #warmUp: Micros;
  #batchLength: Micros = 1;
  #hasFaults = false;

  constructor(metrics: readonly string[], warmUp: Micros) {
    const scoped = metrics.filter((name) => name.endsWith(`/${OVERALL}`));
    this.#scoped = new Map(scoped.map((name) => [name, new BatchMeans()]));
    this.#warmUp = warmUp;
  }

  add({ operations, faults, engine: { reached } }: RunResult): void {
    this.#hasFaults ||= faults.length > 0;
    this.#batchLength = Math.max(1, (reached - this.#warmUp) / BATCHES);
    this.#overall.add(userRequests(operations), this.#warmUp, reached);
    if (this.#scoped.size === 0) return;
    for (const [scope, own] of [['*', operations] as const, ...clientGroups(operations)])
      this.#scoped.get(`${scope}/${OVERALL}`)?.add(own, this.#warmUp, reached);
  }

  /** Whether the runs are too short for their load even after the corrections. */
  get areTooShort(): boolean {
    return this.#overall.isTooMuch;
  }

  /** Returns the estimate of a metric from its value in each run. Metrics other than a mean latency get Student's interval. */
  estimate(metric: string, values: readonly number[]): Estimate {
    const plain = estimate(values);
    const batches = metric === OVERALL ? this.#overall : this.#scoped.get(metric);
    const variation = batches?.variation();
    if (batches === undefined || variation === undefined || plain.n < 2) return plain;
    const skipped = this.#hasFaults ? 0 : transientBatches(variation, this.#warmUp / this.#batchLength);
    const { bias, standardError } = afterDeletion(plain, batches, skipped);
    const [below, above] = correctedQuantiles(plain.n, skewnessOfRunMean(variation));
    return { ...plain, halfWidth: Math.max(below * standardError - bias, above * standardError + bias) };
  }
}

/** Returns how many batches still depend on the empty start, at most half of them. `discarded` is the user's warm-up, in batches. */
function transientBatches({ correlation }: BatchVariation, discarded: number): number {
  if (correlation <= 0) return 0;
  const needed = correlation >= 1 ? Infinity : CORRELATION_TIMES / -ln(correlation);
  return Math.max(0, Math.min(BATCHES / 2, Math.round(needed - discarded)));
}

const standardErrorOf = ({ n, halfWidth }: Estimate): number => halfWidth / studentT(n - 1);

/** Returns how much higher the mean is without the first `skipped` batches, and the standard error of that mean. */
function afterDeletion(
  plain: Estimate,
  batches: BatchMeans,
  skipped: number,
): { readonly bias: number; readonly standardError: number } {
  const later = estimate(batches.meansAfter(skipped));
  if (skipped === 0 || Number.isNaN(later.mean)) return { bias: 0, standardError: standardErrorOf(plain) };
  // An empty queue is a state that the steady system visits too, so starting there moves a run's mean by less than runs vary. A larger
  // difference is part of the scenario, such as a ramp or a cold cache, and belongs in the mean.
  const most = standardErrorOf(plain) * sqrt(plain.n);
  const difference = later.mean - estimate(batches.meansAfter(0)).mean;
  return { bias: Math.max(-most, Math.min(most, difference)), standardError: standardErrorOf(later) };
}

/** Returns the skewness of the average of the batches of an AR(1) process. An average is never more skewed than one batch. */
function skewnessOfRunMean({ correlation, skewness }: BatchVariation): number {
  const r = Math.max(0, correlation);
  if (r >= 1) return skewness;
  return skewness * Math.min(1, (1 + 4 * r + r * r) / ((1 + r) * sqrt(BATCHES * (1 - r * r))));
}

/** Returns how many standard errors the interval extends below and above the mean of `n` values with this skewness. */
function correctedQuantiles(n: number, skewness: number): readonly [below: number, above: number] {
  const t = studentT(n - 1);
  const a = skewness / (6 * sqrt(n));
  const shift = a * (2 * t * t + 1);
  const stretch = 2.5 * a * a * Z_975 * (4 * Z_975 * Z_975 - 1);
  return [t + stretch - shift, t + stretch + shift];
}

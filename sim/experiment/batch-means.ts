/**
 * Batch means of the latency of several replications, and how they vary. Near saturation a queue takes so long to empty that neighbouring
 * batches are correlated: a run then holds few independent observations, its mean is skewed, and its empty start still shows in it.
 */
import { sum } from '../base/collections.ts';
import { sqrt } from '../base/maths.ts';
import { NEVER, type Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';

/** Each run is cut into this many batches of equal length. */
export const BATCHES = 10;
/** With fewer runs, the correlation cannot be estimated reliably. */
const FEWEST_RUNS = 3;
/**
 * Above this correlation the runs are too short for the corrections of latency-interval.ts to give 95 % coverage. It means that a batch is
 * shorter than 0.7 correlation times. test/experiment/coverage.validate.ts prints how often it is exceeded.
 */
const TOO_MUCH = 0.5;

/** The total latency and the number of successful operations in each batch of one run. */
interface Batches {
  readonly sums: readonly number[];
  readonly counts: readonly number[];
}

/** How batch means vary between replications. Variation that all replications share, such as a fault, does not count. */
export interface BatchVariation {
  /** The correlation of neighbouring batches. */
  readonly correlation: number;
  /** The skewness of one batch mean. It is 0 for two replications, which cannot show any. */
  readonly skewness: number;
}

/** Collects the batch means of successive runs, without keeping the runs. */
export class BatchMeans {
  readonly #runs: Batches[] = [];

  /** Adds the operations of one run that were due from `warmUp` to `end`. A run without a successful operation is left out. */
  add(operations: readonly Operation[], warmUp: Micros, end: Micros): void {
    const sums = new Array<number>(BATCHES).fill(0);
    const counts = new Array<number>(BATCHES).fill(0);
    for (const one of operations) {
      const from = latencyStart(one);
      if (one.outcome !== 'ok' || one.completedAt >= NEVER || from < warmUp) continue;
      const batch = Math.min(BATCHES - 1, Math.floor(((from - warmUp) * BATCHES) / Math.max(1, end - warmUp)));
      sums[batch] = (sums[batch] as number) + one.completedAt - from;
      counts[batch] = (counts[batch] as number) + 1;
    }
    if (sum(counts) > 0) this.#runs.push({ sums, counts });
  }

  /** Returns the mean latency of each run without its first `skipped` batches, or NaN for a run with no later operation. */
  meansAfter(skipped: number): number[] {
    return this.#runs.map(({ sums, counts }) => sum(sums.slice(skipped)) / sum(counts.slice(skipped)));
  }

  /** Returns undefined if there are fewer than two runs, or if nothing varies. */
  variation(): BatchVariation | undefined {
    const n = this.#runs.length;
    // A batch without a response in one of the runs is NaN in all of them, and is left out.
    const residuals = Array.from({ length: BATCHES }, (_, batch) => {
      const means = this.#runs.map(({ sums, counts }) => (sums[batch] as number) / (counts[batch] as number));
      const usual = sum(means) / n;
      return means.map((mean) => mean - usual);
    });
    const averageOf = (term: (residual: number, batch: number, run: number) => number): number => {
      const sums = residuals.map((ofBatch, batch) => sum(ofBatch.map((one, run) => term(one, batch, run))));
      const known = sums.filter((sum) => !Number.isNaN(sum));
      return sum(known) / known.length;
    };
    const squares = averageOf((one) => one * one);
    const products = averageOf((one, batch, run) => one * (residuals[batch - 1]?.[run] ?? NaN));
    if (n < 2 || !(squares > 0) || Number.isNaN(products)) return undefined;
    // Unbiased estimates of the second and third cumulants (Fisher's k-statistics), pooled over the batches.
    const second = squares / (n - 1);
    const third = n < 3 ? 0 : (n * averageOf((one) => one * one * one)) / ((n - 1) * (n - 2));
    return { correlation: products / squares, skewness: third / (second * sqrt(second)) };
  }

  get isTooMuch(): boolean {
    return this.#runs.length >= FEWEST_RUNS && (this.variation()?.correlation ?? 0) > TOO_MUCH;
  }
}

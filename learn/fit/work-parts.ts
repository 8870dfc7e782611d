/** The distributions of one endpoint's service time and latency, as histograms of any shape. Work is their sum. */
import { maths, type Micros } from '../../sim/index.ts';
import { ascending, mean, quantile } from '../base/statistics.ts';

const BINS = 192;
/** The probability of a work that the histograms cannot explain, such as a negative one. */
const OUTLIER = 1e-5;
/** The part of each update that carries over to the next. Plain EM would need hundreds of rounds. */
const MOMENTUM = 0.8;
/** The entries per row of the index that speeds up sampling. */
const GUIDES = 32;
/** With fewer visits, a histogram of the work would only repeat them. */
const MIN_VISITS = 50;

/** Returns a bin width that covers all but the longest times, unless that would blur the usual ones. */
export function binWidth(times: readonly Micros[], resolution: Micros): Micros {
  const covering = Math.min(quantile(ascending(times), 0.998) / (BINS - 2), mean(times) / 12);
  return Math.max(resolution / 2, covering * Math.max(1, Math.sqrt(1000 / (times.length + 1))));
}

/** Spreads each bin over its neighbours. Late bins have few samples, so they are spread further. */
function smoothed(values: Float64Array, least = 1.5, growth = 0.1): Float64Array {
  const result = new Float64Array(BINS);
  for (const [bin, value] of values.entries()) {
    const reach = least + bin * growth;
    for (let to = Math.max(0, Math.ceil(bin - reach)); to < Math.min(BINS, bin + reach); to++)
      result[to] = (result[to] as number) + (value * (1 - Math.abs(to - bin) / reach)) / reach;
  }
  return result;
}

function normalised(values: Float64Array): Float64Array {
  const sum = values.reduce((total, one) => total + one, 0) || 1;
  return values.map((one) => one / sum);
}

class Histogram {
  masses: Float64Array = new Float64Array(BINS);
  /** The weight that each bin was given since the last update. */
  readonly counts = new Float64Array(BINS);
  private readonly velocity = new Float64Array(BINS);
  private readonly history: Float64Array[] = [];

  add(bin: number, weight: number): void {
    this.counts[bin] = (this.counts[bin] as number) + weight;
  }

  start(): void {
    this.masses = normalised(smoothed(this.counts).map((count) => count + 0.01));
    this.counts.fill(0);
  }

  /** Moves the distribution by a number of bins, which need not be an integer. */
  move(by: number): void {
    for (const [bin, mass] of this.masses.entries()) {
      const to = Math.max(0, Math.min(BINS - 1.001, bin + by));
      this.add(Math.floor(to), mass * (1 - (to % 1)));
      this.add(Math.floor(to) + 1, mass * (to % 1));
    }
    this.masses = this.counts.map((mass) => mass + 1e-9);
    this.counts.fill(0);
  }

  /** Scales each bin by the ratio of its counts to its mass. The ratio is smoothed, so that noise grows no spikes. */
  update(): void {
    const { velocity, counts } = this;
    const total = counts.reduce((sum, one) => sum + one, 0);
    const seen = smoothed(counts);
    const expected = smoothed(this.masses);
    const scaled = this.masses.map((mass, bin) => {
      const ratio = ((seen[bin] as number) + 0.5) / (total * (expected[bin] as number) + 0.5);
      velocity[bin] = MOMENTUM * (velocity[bin] as number) + maths.ln(ratio);
      return 1e-9 + mass * maths.exp(Math.min(1, velocity[bin] as number));
    });
    this.masses = normalised(scaled);
    this.history.push(this.masses);
    counts.fill(0);
  }

  average(updates: number): void {
    const last = this.history.slice(-updates);
    this.masses = this.masses.map((_, bin) => mean(last.map((one) => one[bin] as number)));
  }
}

export class WorkParts {
  /** The time that is moved from the latency to the service time on trial. */
  shift: Micros = 0;
  private readonly width: Micros;
  private readonly isRare: boolean;
  private readonly totals = new Float64Array(BINS);
  private readonly service = new Histogram();
  private readonly latency = new Histogram();
  /** For each bin of the work, its probability, and a row with the cumulative distribution of the service time. */
  private sums: Float64Array = new Float64Array(BINS);
  private readonly rows = new Float32Array(BINS * BINS);
  private readonly guides = new Uint8Array(BINS * GUIDES);

  /** The first histograms are those of the given visits, and of a few that are split evenly in every ratio. */
  constructor(width: Micros, work: readonly Micros[], service: readonly Micros[]) {
    this.width = width;
    this.isRare = work.length < MIN_VISITS;
    for (const [i, time] of work.entries()) {
      this.count(time, service[i] as number, 1);
      this.count(time, time * ((0.618034 * i) % 1), 0.1);
    }
    this.service.start();
    this.latency.start();
    this.updateSums();
    this.tabulate();
  }

  get meanServiceTime(): Micros {
    return this.width * this.service.masses.reduce((sum, mass, bin) => sum + mass * bin, 0);
  }

  /** Returns the probability of a work, up to a factor. It has its own histogram, which converges much sooner. */
  density(work: Micros): number {
    if (work < -2 * this.width) return OUTLIER;
    return OUTLIER + (this.isRare ? 1 / BINS : (this.sums[this.binOf(work)] as number));
  }

  /** Returns a quantile of the service time, given the work. */
  serviceTime(work: Micros, fraction: number): Micros {
    const { rows } = this;
    const total = this.binOf(work);
    if (total === 0) return Math.max(0, work * fraction);
    const row = total * BINS;
    let bin = this.guides[total * GUIDES + Math.floor(fraction * GUIDES)] as number;
    while (bin < total && (rows[row + bin] as number) <= fraction) bin++;
    const below = bin === 0 ? 0 : (rows[row + bin - 1] as number);
    const within = (fraction - below) / ((rows[row + bin] as number) - below);
    return Math.max(0, Math.min(work, this.shift + (work * (bin + within - 0.5)) / total));
  }

  /** Counts a visit for the next update. */
  count(work: Micros, service: Micros, weight: number): void {
    const total = this.binOf(work);
    const bin = total === 0 ? 0 : Math.floor((total * service) / work + 0.5);
    this.totals[total] = (this.totals[total] as number) + weight;
    this.service.add(bin, weight);
    this.latency.add(total - bin, weight);
  }

  update(): void {
    this.service.update();
    this.latency.update();
    this.updateSums();
    this.tabulate();
  }

  /** Moves a time from the latency to the service time. */
  move(time: Micros): void {
    this.service.move(time / this.width);
    this.latency.move(-time / this.width);
    this.tabulate();
  }

  /** Replaces the histograms by the average of their last updates. */
  average(updates: number): void {
    this.service.average(updates);
    this.latency.average(updates);
    this.tabulate();
  }

  private updateSums(): void {
    const beyond = this.totals[BINS - 1] as number;
    this.sums = normalised(smoothed(this.totals.fill(0, BINS - 1), 1, 0.04).fill(beyond, BINS - 1));
    this.totals.fill(0);
  }

  private binOf(work: Micros): number {
    return Math.max(0, Math.min(BINS - 1, Math.floor(work / this.width + 0.5)));
  }

  private tabulate(): void {
    const { rows, guides } = this;
    const service = this.service.masses;
    const latency = this.latency.masses;
    for (let total = 0; total < BINS; total++) {
      const row = total * BINS;
      let sum = 0;
      for (let bin = 0; bin <= total; bin++) sum += (service[bin] as number) * (latency[total - bin] as number);
      for (let bin = 0, below = 0, guide = 0; bin <= total; bin++) {
        below += (service[bin] as number) * (latency[total - bin] as number);
        rows[row + bin] = below / sum;
        while (guide < GUIDES && guide <= (GUIDES * below) / sum) guides[total * GUIDES + guide++] = bin;
      }
    }
  }
}

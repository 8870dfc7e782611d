/**
 * Fits the distributions of service time and latency for a number of cores, by maximum likelihood.
 *
 * Each round of Monte Carlo EM infers the releases from the current histograms, and the next histograms from those
 * releases. EM hardly moves the edge of a histogram, so a direct search also shifts time between the two parts.
 */
import { maths, RandomStream, type Micros } from '../../sim/index.ts';
import { mean } from '../base/statistics.ts';
import type { Replayed } from './latency-split.ts';
import { ReleaseFilter } from './release-filter.ts';
import { byEndpoint, type Visits } from './visits.ts';
import { WorkParts } from './work-parts.ts';

/** A stage has some rounds and a shift. Stages are repeated while they gain this much log-likelihood. */
const STAGES = { min: 2, max: 12, rounds: 4, gain: 12 };
/** The result is the average of these last rounds, which removes most of their sampling noise. */
const AVERAGED = 8;
/** The fraction of the service time that is shifted on trial. */
const PROBE = 0.1;

function partsOf(visits: Visits, { work, service }: Replayed, widths: readonly Micros[]): WorkParts[] {
  const services = byEndpoint(visits, service);
  return byEndpoint(visits, work).map((times, i) => new WorkParts(widths[i] as number, times, services[i] as number[]));
}

/** Returns the log-likelihood of a replay whose waits are certain, on the scale of `SplitFit.score`. */
export function scoreOfReplay(visits: Visits, replayed: Replayed, widths: readonly Micros[]): number {
  const parts = partsOf(visits, replayed, widths);
  const densityOf = (work: Micros, i: number): number =>
    (parts[visits.endpoint[i] as number] as WorkParts).density(work);
  return replayed.work.reduce((sum, work, i) => sum + maths.ln(densityOf(work, i)), 0);
}

export class SplitFit {
  readonly cores: number;
  /** The log-likelihood, up to a constant. */
  readonly score: number;
  private readonly visits: Visits;
  private readonly parts: readonly WorkParts[];
  private readonly filter: ReleaseFilter;

  /** `start` is a first guess at the work and the service time of each visit. `widths` has each endpoint's bin width. */
  constructor(visits: Visits, cores: number, start: Replayed, widths: readonly Micros[]) {
    this.visits = visits;
    this.cores = cores;
    this.parts = partsOf(visits, start, widths);
    this.filter = new ReleaseFilter(visits, cores, this.parts);
    for (let stage = 1, before = -Infinity; stage <= STAGES.max; stage++) {
      for (let round = 0; round < STAGES.rounds; round++) this.round();
      const score = this.shift();
      if (stage >= STAGES.min && score < before + STAGES.gain) break;
      before = score;
    }
    this.score = mean(Array.from({ length: AVERAGED }, () => this.round()));
    for (const one of this.parts) one.average(AVERAGED);
  }

  /** The mean of each endpoint's service time. */
  get serviceTimes(): Micros[] {
    return this.parts.map((one) => one.meanServiceTime);
  }

  /** Returns the fraction of the service time whose shift loses this much log-likelihood. */
  errorAt(loss: number): number {
    const sides = [-PROBE, -PROBE, PROBE, PROBE].map((fraction) => this.scoreAt(fraction));
    const lost = (this.scoreAt(0) + this.scoreAt(0)) / 2 - mean(sides);
    return PROBE * Math.sqrt(loss / Math.max(lost, loss / 25));
  }

  /** Samples the work and the service time of any visits of the same service. */
  sample(visits: Visits): Replayed {
    const random = new RandomStream('learn', 'guesses');
    const left = visits.arrive.map(() => random.next());
    const sampled = { work: new Float64Array(left.length), service: new Float64Array(left.length) };
    new ReleaseFilter(visits, this.cores, this.parts).run((i, work, service, weight) => {
      if ((left[i] as number) < 0) return;
      left[i] = (left[i] as number) - weight;
      sampled.work[i] = work;
      sampled.service[i] = service;
    });
    return sampled;
  }

  private round(): number {
    const { parts, visits } = this;
    const score = this.filter.run((i, work, service, weight) =>
      (parts[visits.endpoint[i] as number] as WorkParts).count(work, service, weight),
    );
    for (const one of parts) one.update();
    return score;
  }

  private scoreAt(fraction: number): number {
    for (const one of this.parts) one.shift = fraction * one.meanServiceTime;
    const score = this.filter.run();
    for (const one of this.parts) one.shift = 0;
    return score;
  }

  /** Moves to the top of the parabola through three scores, and returns the best of them. */
  private shift(): number {
    const less = this.scoreAt(-PROBE);
    const same = this.scoreAt(0);
    const more = this.scoreAt(PROBE);
    // The lower limit keeps sampling noise from moving a fit whose scores are level.
    const steps = (more - less) / 2 / Math.max(10, 2 * same - less - more);
    for (const one of this.parts) one.move(Math.max(-1.5, Math.min(1.5, steps)) * PROBE * one.meanServiceTime);
    return Math.max(less, same, more);
  }
}

/**
 * Infers when each job released its core, with a particle filter (sequential importance resampling).
 *
 * A particle is one guess at the times at which the cores become free. It implies the next job's wait, and therefore
 * its work, whose probability weights the particle. The weights give the likelihood of the recording. The ancestors of
 * the surviving particles are the guesses that also explain the later jobs.
 */
import { maths, RandomStream, type Micros } from '../../sim/index.ts';
import type { Visits } from './visits.ts';
import type { WorkParts } from './work-parts.ts';

const PARTICLES = 32;
/** Ancestors are traced back after this many visits, which bounds the memory. */
const BLOCK = 500;

/** Receives the guesses for a visit. Their weights add up to 1. */
type Guess = (visit: number, work: Micros, service: Micros, weight: number) => void;

export class ReleaseFilter {
  private readonly visits: Visits;
  private readonly cores: number;
  private readonly parts: readonly WorkParts[];
  private readonly random = new RandomStream('learn', 'releases');
  /** For each particle, the ascending times at which its cores become free. */
  private free: Float64Array;
  private spare: Float64Array;
  private readonly weights = new Float64Array(PARTICLES);
  /** For each visit of a block and each particle, its guess and the particle that it descends from. */
  private readonly work = new Float64Array(BLOCK * PARTICLES);
  private readonly service = new Float64Array(BLOCK * PARTICLES);
  private readonly parents = new Uint8Array(BLOCK * PARTICLES);

  /** `parts` has the distributions of each endpoint. */
  constructor(visits: Visits, cores: number, parts: readonly WorkParts[]) {
    this.visits = visits;
    this.cores = cores;
    this.parts = parts;
    this.free = new Float64Array(PARTICLES * cores);
    this.spare = new Float64Array(PARTICLES * cores);
  }

  /** Reports the guesses for every visit, and returns the log-likelihood up to a constant. */
  run(report?: Guess): number {
    let score = 0;
    for (const [from, to] of this.visits.lanes) {
      this.free.fill(-Infinity);
      for (let start = from; start < to; start += BLOCK) {
        const length = Math.min(BLOCK, to - start);
        for (let i = 0; i < length; i++) {
          score += maths.ln(this.resample(start + i, i * PARTICLES));
          this.release(start + i, i * PARTICLES);
        }
        if (report !== undefined) this.traceBack(start, length, report);
      }
    }
    return score;
  }

  /** Keeps each particle in proportion to how well it explains a visit, and returns the mean weight. */
  private resample(visit: number, row: number): number {
    const { free, spare, cores, weights, parents, visits } = this;
    const arrive = visits.arrive[visit] as number;
    const leave = visits.leave[visit] as number;
    const parts = this.parts[visits.endpoint[visit] as number] as WorkParts;
    const undelayed = parts.density(leave - arrive);
    let sum = 0;
    let waiting = 0;
    for (let p = 0; p < PARTICLES; p++) {
      const begin = free[p * cores] as number;
      if (begin > arrive) waiting++;
      sum += begin > arrive ? parts.density(leave - begin) : undelayed;
      weights[p] = sum;
      parents[row + p] = p;
    }
    if (waiting === 0) return undelayed;
    const offset = this.random.next();
    for (let p = 0, parent = 0; p < PARTICLES; p++) {
      while (parent < PARTICLES - 1 && (weights[parent] as number) < ((p + offset) * sum) / PARTICLES) parent++;
      parents[row + p] = parent;
      for (let core = 0; core < cores; core++) spare[p * cores + core] = free[parent * cores + core] as number;
    }
    this.free = spare;
    this.spare = free;
    return sum / PARTICLES;
  }

  /** Samples the visit's service time in each particle. The quantiles form a lattice, which covers them evenly. */
  private release(visit: number, row: number): void {
    const { free, cores, visits } = this;
    const arrive = visits.arrive[visit] as number;
    const leave = visits.leave[visit] as number;
    const parts = this.parts[visits.endpoint[visit] as number] as WorkParts;
    const offset = this.random.next();
    const stride = 1 + 2 * this.random.int(PARTICLES / 2);
    for (let p = 0; p < PARTICLES; p++) {
      const begin = Math.max(arrive, free[p * cores] as number);
      const fraction = offset + (p * stride) / PARTICLES;
      const service = parts.serviceTime(leave - begin, fraction - Math.floor(fraction));
      this.work[row + p] = leave - begin;
      this.service[row + p] = service;
      let at = p * cores;
      for (const last = at + cores - 1; at < last && (free[at + 1] as number) < begin + service; at++)
        free[at] = free[at + 1] as number;
      free[at] = begin + service;
    }
  }

  private traceBack(start: number, length: number, report: Guess): void {
    let shares = new Float64Array(PARTICLES).fill(1 / PARTICLES);
    let earlier = new Float64Array(PARTICLES);
    for (let i = length - 1; i >= 0; i--) {
      for (let p = 0; p < PARTICLES; p++) {
        const share = shares[p] as number;
        if (share === 0) continue;
        const at = i * PARTICLES + p;
        const parent = this.parents[at] as number;
        report(start + i, this.work[at] as number, this.service[at] as number, share);
        earlier[parent] = (earlier[parent] as number) + share;
      }
      [shares, earlier] = [earlier, shares.fill(0)];
    }
  }
}

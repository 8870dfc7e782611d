/** Finds the worst period for an SLO that applies to every window of a given length. The window slides in steps of a tenth of its length. */
import { durationText, parsePeriod, type Duration, type Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';

export interface WindowOption {
  /**
   * Applies the SLO to every period of this length, so that a short outage is not averaged away. The window slides in
   * steps of a tenth of its length. The check is undecided if the run is shorter.
   * @defaultValue The SLO applies to the whole run.
   */
  readonly window?: Duration;
}

export const windowOf = ({ window }: WindowOption, where: string): Micros | undefined =>
  window === undefined ? undefined : parsePeriod(window, `${where}.window`);

export const windowText = (window: Micros | undefined): string =>
  window === undefined ? '' : ` in every ${durationText(window)}`;

/** Returns why a run that ends at `end` cannot be evaluated, or undefined if it can. */
export const windowProblem = (window: Micros | undefined, end: Micros): string | undefined =>
  window !== undefined && window > end
    ? `the window of ${durationText(window)} is longer than the run; shorten it, or lengthen the run`
    : undefined;

interface WindowStep {
  total: number;
  bad: number;
  failed: number;
  firstBad: Operation | undefined;
}

/** The requests of one window, or of a whole run. */
export interface SloCounts {
  readonly total: number;
  readonly bad: number;
  /** The bad requests that ended with an error. */
  readonly failed: number;
  /** The time of a violation without examples: the start of the window, or the end of the run. */
  readonly from: Micros;
  /** The period in words, or another note for the message, with a leading space. */
  readonly text: string;
  /** Some of its bad requests, in the order of their start. */
  readonly examples: readonly Operation[];
}

const STEPS = 10;

export class SloWindows {
  private readonly length: Micros;
  /** Only the steps with requests, by their number. */
  private readonly steps = new Map<number, WindowStep>();

  constructor(length: Micros) {
    this.length = length;
  }

  /** Counts a request that started at `at`. Requests may come in any order. */
  add(at: Micros, isBad: boolean, request?: Operation): void {
    const number = Math.floor((at * STEPS) / this.length);
    let step = this.steps.get(number);
    if (step === undefined) this.steps.set(number, (step = { total: 0, bad: 0, failed: 0, firstBad: undefined }));
    step.total++;
    if (!isBad) return;
    step.bad++;
    if (request?.outcome === 'fail' || request?.outcome === 'info') step.failed++;
    step.firstBad ??= request;
  }

  /** Returns the first window with the highest fraction of bad requests. Windows do not extend beyond the load, unless it is shorter. */
  worst(): SloCounts {
    const numbers = [...this.steps.keys()].sort((a, b) => a - b);
    const [first = 0] = numbers;
    const lastStart = Math.max(first, (numbers.at(-1) ?? 0) - STEPS + 1);
    let worst = this.windowAt(first);
    let next = first + 1;
    for (const number of numbers) {
      if (this.steps.get(number)?.bad === 0) continue;
      for (next = Math.max(next, number - STEPS + 1); next <= Math.min(number, lastStart); next++) {
        const window = this.windowAt(next);
        if (window.bad * worst.total > worst.bad * window.total) worst = window;
      }
    }
    return { ...worst, text: ` from ${durationText(worst.from)} to ${durationText(worst.from + this.length)}` };
  }

  private windowAt(start: number): Omit<SloCounts, 'text'> {
    const steps = Array.from({ length: STEPS }, (_, i) => this.steps.get(start + i) ?? []).flat();
    return {
      total: steps.reduce((sum, { total }) => sum + total, 0),
      bad: steps.reduce((sum, { bad }) => sum + bad, 0),
      failed: steps.reduce((sum, { failed }) => sum + failed, 0),
      from: Math.round((start * this.length) / STEPS),
      examples: steps.flatMap(({ firstBad }) => firstBad ?? []),
    };
  }
}

/** Finds the worst period for an SLO that applies to every window of a given length. The window slides in steps of a tenth of its length. */
import { durationText, parsePeriod, type Duration, type Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { RunView } from './check.ts';
import { afterNeededFault, MissBin, missesOf, totalOf, type Budget, type Onset } from './slo-onset.ts';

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

/** The items of one window, or of a whole run. */
export interface SloCounts {
  readonly total: number;
  readonly bad: number;
  /** The bad requests that ended with an error. */
  readonly failed: number;
  /** The period in words, or another note for the message, with a leading space. */
  readonly text: string;
}

/**
 * Returns the first bad requests and the time of their witness. A report finds the failure of a request from its start.
 * Calls are not in the history, so they are dated by their failure.
 */
export function citeOnset(
  requests: Pick<SloWindows, 'onset'>,
  share: number,
  view: RunView,
): { at: Micros; examples: readonly Operation[] } {
  const { misses, at } = requests.onset({ share, faults: view.faults });
  const examples = misses.map(({ item }) => item);
  view.cite?.(examples);
  return { at: (view.measures === undefined ? examples[0]?.invokedAt : misses[0]?.at) ?? at, examples };
}

class WindowStep<T> extends MissBin<T> {
  failed = 0;
}

interface Window<T> extends SloCounts {
  readonly from: Micros;
  readonly steps: readonly WindowStep<T>[];
}

const STEPS = 10;

export class SloWindows<T = Operation> {
  private readonly length: Micros;
  /** Only the steps with items, by their number. */
  private readonly steps = new Map<number, WindowStep<T>>();

  constructor(length: Micros) {
    this.length = length;
  }

  /** Counts an item as `SloBreach` does. Items may come in any order. `hasFailed` is true if it ended with an error. */
  add(at: Micros, miss: T | undefined, missedAt = at, hasFailed = false): void {
    const step = this.stepAt(at);
    step.add(at, miss, missedAt);
    if (hasFailed) step.failed++;
  }

  /** Counts a request that hung or was never sent. */
  addUnanswered(at: Micros): void {
    this.stepAt(at).addUnanswered(at);
  }

  /** Returns the first misses of the worst window, and none from before a fault that it needs to break the budget. */
  onset(budget: Budget): Onset<T> {
    const { from, steps } = this.worst();
    const misses = steps.flatMap((step) => step.misses[0] ?? []);
    return afterNeededFault({ misses, at: misses[0]?.at ?? from }, steps, this.filled, budget);
  }

  /** The steps that have items, in order. */
  get filled(): readonly MissBin<T>[] {
    return [...this.steps.values()].sort((a, b) => a.to - b.to);
  }

  /**
   * Returns the first window with the highest fraction of bad items. Windows do not extend beyond the load, unless it is
   * shorter. The items of the `excused` steps count as good.
   */
  worst(excused?: ReadonlySet<MissBin<unknown>>): Window<T> {
    const numbers = [...this.steps.keys()].sort((a, b) => a - b);
    const [first = 0] = numbers;
    const lastStart = Math.max(first, (numbers.at(-1) ?? 0) - STEPS + 1);
    let worst = this.windowAt(first, excused);
    let next = first + 1;
    for (const number of numbers) {
      const step = this.steps.get(number);
      if (step?.missed === 0 && step.unanswered === 0) continue;
      for (next = Math.max(next, number - STEPS + 1); next <= Math.min(number, lastStart); next++) {
        const window = this.windowAt(next, excused);
        if (window.bad * worst.total > worst.bad * window.total) worst = window;
      }
    }
    return { ...worst, text: ` from ${durationText(worst.from)} to ${durationText(worst.from + this.length)}` };
  }

  private stepAt(at: Micros): WindowStep<T> {
    const number = Math.floor((at * STEPS) / this.length);
    let step = this.steps.get(number);
    if (step === undefined) this.steps.set(number, (step = new WindowStep(((number + 1) * this.length) / STEPS)));
    return step;
  }

  private windowAt(start: number, excused?: ReadonlySet<MissBin<unknown>>): Omit<Window<T>, 'text'> {
    const steps = Array.from({ length: STEPS }, (_, i) => this.steps.get(start + i) ?? []).flat();
    return {
      total: totalOf(steps),
      bad: missesOf(steps.filter((step) => excused?.has(step) !== true)),
      failed: steps.reduce((sum, { failed }) => sum + failed, 0),
      from: Math.round((start * this.length) / STEPS),
      steps,
    };
  }
}

/**
 * Decides when a failed search has stopped learning. It counts schedules and reads only their outcomes, so its decision
 * depends neither on the workers nor on the clock.
 */
import type { FailedSchedule } from './findings.ts';
import { kindKey } from './groups.ts';

/** The number of schedules that follow the first failure of a check. For programs, they include every drill. */
const PATIENCE = { models: 100, programs: 42 } as const;

export class EarlyStop {
  private last: number | undefined;
  private readonly patience: number;
  private readonly checks = new Set<string>();
  private readonly kinds = new Set<string>();

  constructor(subject: keyof typeof PATIENCE) {
    this.patience = PATIENCE[subject];
  }

  /** The number of schedules after which the search ends, unless one of them shows something new. */
  get end(): number {
    return this.last ?? Infinity;
  }

  /** Notes that the experiments, which precede the schedules, have found a failure that is not accepted. */
  addExperiments(): void {
    this.continueUntil(this.patience);
  }

  /** Notes the failures of a schedule that are not accepted. A new kind of violation of a failed check counts half. */
  add({ index, violated, ways }: FailedSchedule): void {
    for (const [i, property] of violated.entries()) {
      const kind = kindKey({ property, way: ways[i] ?? '' });
      if (!this.kinds.has(kind)) this.continueUntil(index + 1 + this.patience / (this.checks.has(property) ? 2 : 1));
      this.checks.add(property);
      this.kinds.add(kind);
    }
  }

  private continueUntil(end: number): void {
    this.last = Math.max(this.last ?? 0, end);
  }
}

/**
 * Decides when a failed search has stopped learning. It counts schedules and their events, so its decision depends neither
 * on the workers nor on the clock.
 */
import type { FailedSchedule } from './findings.ts';
import { kindKey } from './groups.ts';

interface Effort {
  readonly schedules: number;
  readonly events: number;
}

/** The number of schedules that follow the first failure of a check. For programs, they include every drill. */
const PATIENCE = { models: 100, programs: 42 } as const;
/** Models stop sooner, once the schedules after the last new kind of failure reach both of these. */
const ENOUGH: Effort = { schedules: 8, events: 300_000 };

export class EarlyStop {
  private last = Infinity;
  /** The totals just after the last new kind of failure. */
  private atNews: Effort | undefined;
  private readonly subject: keyof typeof PATIENCE;
  private readonly totals: Effort;
  private readonly checks = new Set<string>();
  private readonly kinds = new Set<string>();

  /** The caller keeps `totals` up to date. */
  constructor(subject: keyof typeof PATIENCE, totals: Effort) {
    this.subject = subject;
    this.totals = totals;
  }

  /** The number of schedules after which the search ends, unless one of them shows something new. */
  get end(): number {
    const { schedules = 0, events = 0 } = this.sinceNews ?? {};
    const isEnough = this.subject === 'models' && schedules >= ENOUGH.schedules && events >= ENOUGH.events;
    return isEnough ? this.totals.schedules : this.last;
  }

  get sinceNews(): Effort | undefined {
    return this.atNews && this.totalsWithout(this.atNews);
  }

  /** Takes the `sinceNews` of an earlier search, after its failures. */
  restore(sinceNews: Effort | undefined): void {
    if (sinceNews !== undefined) this.atNews = this.totalsWithout(sinceNews);
  }

  addExperiments(): void {
    this.continueUntil(PATIENCE[this.subject]);
  }

  /** Notes the failures of schedule number `done`. A new kind of violation of a failed check counts half. */
  add({ violated, ways }: FailedSchedule, done: number): void {
    for (const [i, property] of violated.entries()) {
      const kind = kindKey({ property, way: ways[i] ?? '' });
      if (this.kinds.has(kind)) continue;
      this.continueUntil(done + PATIENCE[this.subject] / (this.checks.has(property) ? 2 : 1));
      this.atNews = { schedules: done, events: this.totals.events };
      this.checks.add(property);
      this.kinds.add(kind);
    }
  }

  private continueUntil(end: number): void {
    this.last = this.last === Infinity ? end : Math.max(this.last, end);
  }

  private totalsWithout({ schedules, events }: Effort): Effort {
    return { schedules: this.totals.schedules - schedules, events: this.totals.events - events };
  }
}

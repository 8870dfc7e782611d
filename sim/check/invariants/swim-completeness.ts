/**
 * Checks the strong completeness of a failure detector: every running member detects every crash within a bound, unless
 * the crashed member restarts first.
 *
 * Prefer a bound in the observer's own protocol periods, as in the proofs. A member that is paused or has a slow clock
 * starts fewer periods, so its deadline moves accordingly. With a bound in virtual time, an observer that is paused at
 * its deadline gets the full time again once it resumes; a pause that ends earlier does not extend it. An observer that
 * crashes has lost its state and is exempt. A partitioned observer is not exempt, because its own probes are enough.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { ConfigError } from '../../base/errors.ts';
import { ordinal } from '../../base/ordinal.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { RunView } from '../core/check.ts';
import type { Violation } from './shared-observer.ts';

/** A duration in the observer's own protocol periods: an integer of at least 1. */
export interface ProtocolPeriods {
  readonly periods: number;
}

/** The detection bound, in either virtual time or protocol periods. */
export interface DetectionBound {
  readonly within: Micros | undefined;
  readonly periods: number;
  readonly text: string;
}

/**
 * Parses the `noticedWithin` option.
 * @throws ConfigError if it is invalid.
 */
export function parseDetectionBound(noticedWithin: Duration | ProtocolPeriods): DetectionBound {
  const field = 'swimInvariants.noticedWithin';
  if (typeof noticedWithin !== 'object') {
    const within = parseDuration(noticedWithin, field);
    return { within, periods: Infinity, text: durationText(within) };
  }
  const { periods } = noticedWithin;
  wholeNumber(periods, `${field}.periods`);
  return { within: undefined, periods, text: `${periods} of its own protocol periods` };
}

/** The protocol period and membership table of a running member. */
interface Watcher {
  readonly period: number | undefined;
  readonly opinions: ReadonlyMap<string, { readonly status: string }>;
}

/**
 * One observer's obligation to detect a crash. `period` is its protocol period at the crash. `from` is the start of its
 * time limit, or undefined until it resumes.
 */
interface Obligation {
  readonly period: number;
  from: Micros | undefined;
}

interface Crash {
  readonly at: Micros;
  /** The observers that have not detected the crash yet. */
  readonly debts: Map<string, Obligation>;
  /** The earliest deadline among the observers, in virtual time. */
  due: Micros;
}

/** Tracks which members have yet to detect each crash. */
export class Completeness {
  noticed = 0;
  private readonly bound: DetectionBound;
  private readonly view: RunView;
  private readonly report: (breach: Violation) => void;
  /** The open crashes, by the name of the crashed member. */
  private readonly crashes = new Map<string, Crash>();

  constructor(bound: DetectionBound, view: RunView, report: (breach: Violation) => void) {
    this.bound = bound;
    this.view = view;
    this.report = report;
  }

  /** The number of detections that are outstanding but not yet due. */
  get pending(): number {
    let sum = 0;
    for (const { debts } of this.crashes.values()) sum += debts.size;
    return sum;
  }

  /** Records that `id` is down. Every running member that considers it alive must now detect the crash. */
  crashed(id: string, watchers: ReadonlyMap<string, Watcher>): void {
    for (const { debts } of this.crashes.values()) debts.delete(id);
    if (this.crashes.has(id)) return;
    const at = this.view.now;
    const crash: Crash = { at, debts: new Map(), due: at + (this.bound.within ?? Infinity) };
    for (const [watcher, { period, opinions }] of watchers)
      if (opinions.get(id)?.status === 'alive') crash.debts.set(watcher, { period: this.counted(period), from: at });
    this.crashes.set(id, crash);
  }

  /** Records that `id` is up again, so its crash no longer needs to be detected. */
  booted(id: string): void {
    this.crashes.delete(id);
  }

  /** Updates the obligations of `id` after it has handled an event. */
  ran(id: string, { period, opinions }: Watcher): void {
    for (const [member, crash] of this.crashes) {
      const debt = crash.debts.get(id);
      if (debt === undefined) continue;
      const passed = this.bound.within === undefined ? this.counted(period) - debt.period : 0;
      if (opinions.get(member)?.status !== 'alive') {
        crash.debts.delete(id);
        this.noticed++;
      } else if (passed > this.bound.periods) {
        crash.debts.delete(id);
        this.late(id, member, crash, `in the ${ordinal(passed)} of its periods after the crash`);
      } else if (debt.from === undefined) {
        debt.from = this.view.now;
        crash.due = Math.min(crash.due, debt.from + (this.bound.within ?? Infinity));
      }
    }
    this.collect();
  }

  finish(): void {
    this.collect();
  }

  private collect(): void {
    const { now } = this.view;
    for (const [member, crash] of this.crashes) if (now >= crash.due) this.fallDue(member, crash, now);
  }

  /**
   * Reports the observers whose deadline in virtual time has passed, and resets the deadline of those that are not
   * running.
   */
  private fallDue(member: string, crash: Crash, now: Micros): void {
    const { within = Infinity } = this.bound;
    crash.due = Infinity;
    for (const [id, debt] of crash.debts) {
      const due = (debt.from ?? Infinity) + within;
      if (now < due) crash.due = Math.min(crash.due, due);
      else if (this.view.node(id).status !== 'up') debt.from = undefined;
      else {
        crash.debts.delete(id);
        this.late(id, member, crash, `${durationText(now - crash.at)} after it crashed`);
      }
    }
  }

  private counted(period: number | undefined): number {
    if (period === undefined && this.bound.within === undefined)
      throw new ConfigError('swimInvariants.view.period', period, 'a number, since noticedWithin is in periods');
    return period ?? 0;
  }

  private late(id: string, member: string, { at }: Crash, when: string): void {
    this.report({
      sentence: `${id} still considers ${member} alive at ${instantText(this.view.now)}, ${when}`,
      nodes: [id, member],
      facts: { crashedAt: at, within: this.bound.text },
    });
  }
}

/**
 * Decides what a search runs next, and when it ends. It runs nothing and reads no clock: a driver takes its tasks, performs
 * them in this process, in threads or on other machines, and returns their results in any order.
 *
 * Outcomes are processed in schedule order, and so are investigations (results/findings.ts). The summary therefore depends
 * only on how many schedules ran. If a search is stopped, the outcomes after a gap are discarded.
 *
 * Invariants:
 * 1. Each index is handed out at most once, and each batch comes back once.
 * 2. The tally counts a prefix of the schedules that were handed out, without a gap.
 * 3. A search goes from running to stopped, and from either to complete, and never back. A stopped one hands out no
 *    schedule, and a complete one counts no further outcome.
 */
import { assert } from '../base/assert.ts';
import { secondaryChecks } from '../run/required-recovery.ts';
import type { KnownSummary } from './known/known-finding.ts';
import type { TriagedOutcome } from './known/triage.ts';
import { EarlyStop } from './results/early-stop.ts';
import { Findings, type Examined, type FailedSchedule, type FindingsOptions, type Wanted } from './results/findings.ts';
import type { SearchSummary } from './results/summary.ts';
import { Tally, type SearchSubject } from './results/tally.ts';
import type { SearchSpace } from './strategies/search.ts';
import { hasPrograms } from './trials/shrink-budget.ts';

export interface CoordinatorOptions extends Pick<
  FindingsOptions,
  'nodes' | 'minimised' | 'objectives' | 'secondary' | 'isTimed'
> {
  /** The number of schedules, or Infinity. Their indices start at `from`, and rise by `step`. */
  readonly count: number;
  readonly from?: number | undefined;
  readonly step?: number | undefined;
  /** Whether the first failure is the last schedule, unless it violates only `secondary` checks. */
  readonly bail?: boolean | undefined;
  /** Whether a failed search ends once it finds nothing new, and spends little on further triggers. */
  readonly stopsEarly?: boolean | undefined;
  /** The search ends once its schedules have this many events together, but not before its single failures and `MIN_SCHEDULES` more. */
  readonly maxEvents?: number | undefined;
  /** The number of schedules within which the search tries each single failure. */
  readonly singlesEnd?: number;
  readonly known?: KnownSummary | undefined;
}

/** Each source of schedules has had several turns by then. */
const MIN_SCHEDULES = 48;

/** Returns the `secondary` checks of a search. */
export const secondaryChecksOf = ({ scenario, params, nemesis }: SearchSpace): readonly string[] =>
  secondaryChecks(scenario, params, nemesis.requirements().checks);

/** Returns whether a schedule violates a check that is not secondary. With `bail`, no later schedule counts. */
export const isPrimaryFailure = (
  { violated }: Pick<FailedSchedule, 'violated'>,
  secondary: readonly string[] = [],
): boolean => violated.some((check) => !secondary.includes(check));

/** A schedule that counts for the result. `failed` is set if it has a failure that is not accepted. */
export interface ProcessedSchedule {
  readonly outcome: TriagedOutcome;
  readonly failed: FailedSchedule | undefined;
}

export class Coordinator {
  readonly tally: Tally;
  readonly findings: Findings;
  /** The failing schedules, from which a merge or a resumed search derives the findings again. */
  readonly failures: FailedSchedule[] = [];
  /** Whether no further outcome counts. */
  isComplete = false;
  /** The number of batches that have not come back. */
  batches = 0;
  private readonly options: CoordinatorOptions;
  private readonly earlyStop: EarlyStop;
  /** The outcomes that wait for earlier ones, by index. */
  private readonly arrived = new Map<number, TriagedOutcome>();
  /** The number of schedules that have been handed out. */
  private taken = 0;
  private hasStopped = false;

  constructor(options: CoordinatorOptions) {
    const { bail, stopsEarly, known } = options;
    this.options = options;
    this.tally = new Tally(known);
    this.findings = new Findings({
      ...options,
      secondary: bail ? options.secondary : [],
      isFrugal: stopsEarly,
      hasKnown: (known?.entries.length ?? 0) > 0,
    });
    this.earlyStop = new EarlyStop(hasPrograms(options) ? 'programs' : 'models', this.tally);
  }

  /** Whether no further schedule is handed out. */
  get isStopped(): boolean {
    return this.hasStopped;
  }

  /** Hands out no further schedule. The batches that are out still count, and their failures are investigated. */
  stop(): void {
    this.hasStopped = true;
  }

  /** The number of schedules that the search will run, as far as that is known. */
  get planned(): number {
    if (this.isAtEventLimit) return this.tally.schedules;
    return Math.min(this.options.count, this.options.stopsEarly ? this.earlyStop.end : Infinity);
  }

  private get isAtEventLimit(): boolean {
    const { count, maxEvents = Infinity, singlesEnd = 0 } = this.options;
    const { schedules, events } = this.tally;
    return events >= maxEvents && schedules >= singlesEnd + MIN_SCHEDULES && schedules < count;
  }

  /** The number of schedules that can still be handed out. */
  get left(): number {
    return this.isStopped ? 0 : Math.max(0, this.planned - this.taken);
  }

  indexOf(position: number): number {
    return (this.options.from ?? 0) + position * (this.options.step ?? 1);
  }

  /** Hands out the indices of the next schedules. Each such batch must come back through `addBatch`. */
  takeBatch(size: number): readonly number[] {
    this.batches++;
    return Array.from({ length: size }, () => this.indexOf(this.taken++));
  }

  /** Takes the outcomes of a batch, or of its beginning, and returns the schedules that can now be processed. */
  addBatch(outcomes: readonly TriagedOutcome[]): readonly ProcessedSchedule[] {
    assert(this.batches > 0, 'a batch has come back that was not handed out');
    this.batches--;
    for (const outcome of outcomes) this.arrived.set(outcome.index, outcome);
    const processed: ProcessedSchedule[] = [];
    while (!this.isComplete) {
      const outcome = this.arrived.get(this.indexOf(this.tally.schedules));
      if (outcome === undefined) break;
      this.arrived.delete(outcome.index);
      this.tally.add(outcome);
      const failed = this.findings.add(outcome);
      if (failed !== undefined) this.addFailure(failed, this.tally.schedules);
      const hasStoppedEarly = this.options.stopsEarly && this.tally.schedules >= this.planned;
      if (this.isAtEventLimit || hasStoppedEarly) this.complete();
      processed.push({ outcome, failed });
    }
    return processed;
  }

  /** Returns up to `most` failures to investigate now. They come before further schedules, within their share of a time limit. */
  wanted(most: number): readonly Wanted[] {
    if (this.isComplete || (this.left === 0 && this.batches === 0)) this.findings.close();
    const allowance = this.options.isTimed === true && this.left > 0 ? this.tally.schedules : Infinity;
    return this.findings.wanted(most, this.left === 0, allowance);
  }

  /** Returns the next task for a driver that does one at a time: a failure, or the index of a schedule. */
  next(): Wanted | number | undefined {
    return this.wanted(1)[0] ?? (this.left > 0 ? this.takeBatch(1)[0] : undefined);
  }

  /** Notes that the experiments, which precede the schedules, have found a failure that is not accepted. */
  addExperimentFailure(): void {
    this.earlyStop.addExperiments();
    if (this.options.bail) this.complete();
  }

  /** Continues an earlier search, whose failing schedules are in order. */
  restore(earlier: SearchSummary, failures: readonly FailedSchedule[], examined: readonly Examined[]): void {
    const { from = 0, step = 1 } = this.options;
    this.tally.restore(earlier);
    this.taken = earlier.schedules;
    for (const failed of failures) {
      this.findings.addFailed(failed);
      this.addFailure(failed, (failed.index - from) / step + 1);
    }
    this.earlyStop.restore(earlier.sinceNewFailure);
    for (const { index, property, stage, ...answer } of examined)
      this.findings.answer({ index, property, stage }, answer);
  }

  /** Returns the summary so far. */
  summary(subject: SearchSubject): SearchSummary {
    const { count, stopsEarly } = this.options;
    const isShort = this.tally.schedules >= this.planned && this.planned < count;
    const sinceNewFailure = stopsEarly ? this.earlyStop.sinceNews : undefined;
    return {
      ...this.tally.summary(subject, this.findings),
      ...(this.isAtEventLimit ? { reachedEventLimit: true } : isShort && { stoppedEarly: true }),
      ...(sinceNewFailure && { sinceNewFailure }),
    };
  }

  /** `done` is the number of schedules up to and including this one. */
  private addFailure(failed: FailedSchedule, done: number): void {
    this.failures.push(failed);
    if (!isPrimaryFailure(failed, this.options.secondary)) return;
    this.earlyStop.add(failed, done);
    if (this.options.bail) this.complete();
  }

  private complete(): void {
    this.isComplete = true;
    this.stop();
  }
}

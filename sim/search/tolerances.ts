/**
 * Measures how much skew, drift, pause and delay a system tolerates. For each kind, with the other three mild, it searches,
 * bisects the first failure, and searches new schedules below the result, until a search passes. One bisection is not enough,
 * because another schedule often fails with much less. Pauses and delays are then aimed at single steps (aimed-timing.ts).
 * Finally, an ordinary search must pass under the bounds that are suggested (suggested-bounds.ts).
 *
 * Like the coordinator, it runs nothing: a driver performs its steps. Outcomes count in schedule order and up to the first
 * failure, so the result does not depend on the workers.
 */
import { conditionsOf } from '../base/run-seed.ts';
import { s } from '../base/time.ts';
import { TIMING_KINDS, MILD_TIMING, type TimingBounds, type TimingKind } from '../base/timing-kinds.ts';
import { isObjective } from '../check/core/applicability.ts';
import type { FaultFamily } from '../faults/core/family.ts';
import type { Fault } from '../faults/core/fault.ts';
import { parseSchedule, scheduleJson } from '../faults/core/schedule.ts';
import { resolveLimits } from '../faults/nemesis/limits.ts';
import { causes, isWithin, timingOf } from '../faults/nemesis/timing-bounds.ts';
import { extendedNemesis } from '../run/topology-of.ts';
import { secondaryChecksOf } from './coordinator.ts';
import type { KnownSummary } from './known/known-finding.ts';
import type { TriagedOutcome } from './known/triage.ts';
import type { AimRequest, AimResult } from './results/aimed-timing.ts';
import { below, rounded, suggestedBounds } from './results/suggested-bounds.ts';
import type { SearchSummary } from './results/summary.ts';
import { Tally, type SearchSubject } from './results/tally.ts';
import type { Tolerance } from './results/tolerance.ts';
import type { BisectionRequest, TimingFailure } from './results/timing-failure.ts';
import type { SearchSpace } from './strategies/search.ts';
import type { SearchTiming, Stress } from './strategies/stressed-timing.ts';

/** A driver answers `schedules` with their outcomes in order. It may omit those after the first with a `failureIn`. */
export type ToleranceStep =
  | { readonly kind: 'schedules'; readonly timing: SearchTiming; readonly from: number; readonly count: number }
  | ({ readonly kind: 'bisect'; readonly timing: Stress } & BisectionRequest)
  | ({ readonly kind: 'aim'; readonly timing: Stress } & AimRequest);

type Steps<Result> = Generator<ToleranceStep, Result, unknown>;

interface ToleranceOptions {
  readonly subject: SearchSubject;
  /** The number of schedules of each search. */
  readonly schedules: number;
  /** The runs for shrinking the last failure of each kind. */
  readonly minimiseRuns: number;
  readonly readsWallClock: boolean;
  readonly known?: KnownSummary | undefined;
}

const FIRST_AMOUNTS = { skew: s(10), drift: 300_000, pause: s(8), delay: s(8) };
/** A clock that is a million ppm slow has stopped. */
const LARGEST_DRIFT = 900_000;
/** The fewest steps at which a pause or a delay is aimed. */
const LEAST_AIMED = 100;
/** An aimed fault has this share of the smallest amount that has failed. */
const AIMED_SHARE = 0.97;
/** The number of ordinary searches that may fail before no bound is suggested. */
const MAX_CONFIRMATIONS = 5;
/** The number of outcomes that are in memory at once. */
const BATCH = 1_000;

const FAMILIES: Readonly<Record<TimingKind, readonly FaultFamily[]>> = {
  skew: ['clock'],
  drift: ['clock'],
  pause: ['pause'],
  delay: ['delay', 'reorder', 'clog'],
};

/** Returns the kind of bad timing that a fault is. A drift also causes skew. */
const kindOf = (fault: Fault): TimingKind | undefined => TIMING_KINDS.findLast((kind) => causes(fault, kind));

/** A storm evaluates fewer checks, and the faults of an extended run may cover the whole workload. */
function rankAsStart({ seed }: TriagedOutcome): number {
  const { isStorm, extension } = conditionsOf(seed);
  return (isStorm ? 0 : 2) + (extension === undefined ? 0 : 1);
}

/** Almost any fault misses an SLO, which would hide the tolerance of the other checks. */
function ignoredChecksOf(space: SearchSpace): readonly string[] {
  const { checks } = space.nemesis.requirements();
  const hasOthers = checks.some((check) => check.kind !== 'sometimes' && !isObjective(check));
  return [...(hasOthers ? space.objectives : []), ...secondaryChecksOf(space)];
}

export class ToleranceSearch {
  readonly tally: Tally;
  readonly failures = new Map<TimingKind, TimingFailure>();
  private readonly space: SearchSpace;
  private readonly options: ToleranceOptions;
  private readonly ignoredChecks: readonly string[];
  private readonly results = new Map<TimingKind, Pick<Tolerance, 'noFailure' | 'notTested'>>();
  private readonly notReproduced: number[] = [];
  /** For each kind, a schedule of its last search from which to aim if nothing has failed. */
  private readonly starts = new Map<TimingKind, TriagedOutcome>();
  /** The suggested bounds, once an ordinary search has passed under them. */
  private confirmed: TimingBounds = {};
  /** The failure that needs no bad timing. */
  private untimed: TimingFailure | undefined;

  /** `space` has the unchanged scenario. */
  constructor(space: SearchSpace, options: ToleranceOptions) {
    this.space = space;
    this.options = options;
    this.tally = new Tally(options.known);
    this.ignoredChecks = ignoredChecksOf(space);
  }

  /** The result so far. */
  get summary(): SearchSummary {
    const { untimed, ignoredChecks, notReproduced } = this;
    const found = (untimed ? [untimed] : [...this.failures.values()]).map(({ finding }) => finding);
    const kinds = untimed ? [] : TIMING_KINDS.map((kind) => this.toleranceOf(kind));
    return {
      ...this.tally.summary(this.options.subject, { found, notReproduced, runs: {} }),
      tolerances: { kinds, failsWithoutBadTiming: untimed !== undefined, ignoredChecks },
    };
  }

  /** Returns the first violated check that counts. */
  failureIn({ violated }: TriagedOutcome): string | undefined {
    return violated.find((check) => !this.ignoredChecks.includes(check));
  }

  *steps(): Steps<void> {
    const { subject, readsWallClock } = this.options;
    const allowed = Object.values(subject.reach).flat();
    for (const kind of TIMING_KINDS) {
      if (!FAMILIES[kind].some((family) => allowed.includes(family))) this.results.set(kind, { notTested: 'excluded' });
      else if (kind === 'skew' && !readsWallClock) this.results.set(kind, { notTested: 'no-wall-clock' });
      else yield* this.measure(kind, this.firstAmount(kind));
      if (this.hasEnded) return;
    }
    yield* this.confirm();
  }

  private get hasEnded(): boolean {
    return this.untimed !== undefined || this.notReproduced.length > 0;
  }

  private get declared(): TimingBounds {
    return this.options.subject.restrictions?.timing ?? {};
  }

  private toleranceOf(kind: TimingKind): Tolerance {
    const { noFailure, notTested = 'stopped' } = this.results.get(kind) ?? {};
    const failure = this.failures.get(kind);
    if (failure === undefined) return { kind, ...(noFailure ? { noFailure } : { notTested }) };
    const { amount, finding } = failure;
    const { declared } = this;
    // A drift within its bound can still accumulate more skew than is assumed.
    const isWithinAssumptions = declared[kind] !== undefined && isWithin(parseSchedule(finding.schedule), declared);
    const failed = { amount, check: finding.property, index: finding.index, isWithinAssumptions };
    const suggested = this.confirmed[kind];
    return { kind, failed, ...(noFailure && { noFailure }), ...(suggested && { suggested }) };
  }

  /** A larger assumption raises the first amount, because the exit code depends on failures within it. */
  private firstAmount(kind: TimingKind): number {
    const { space } = this;
    // An extended run allows longer faults. If a search has such runs, one is among its first schedules.
    const extension = Array.from({ length: 50 }, (_, index) => space.extensionAt(index)).find(Boolean);
    const { limits, topology } = extendedNemesis(space.nemesis, extension);
    const { maxDuration, timing } = resolveLimits(limits, topology, false);
    const largest = { skew: Infinity, drift: LARGEST_DRIFT, pause: maxDuration, delay: maxDuration }[kind];
    // Few faults start early enough to last for the whole run, and the system must still work after them.
    const usual = Math.min(FIRST_AMOUNTS[kind], Math.floor(largest / 2));
    return Math.min(largest, Math.max(usual, timing[kind] ?? 0));
  }

  private *measure(kind: TimingKind, first: number): Steps<void> {
    for (let amount = first; ;) {
      const stress = { kind, amount };
      const failed = amount > MILD_TIMING[kind] ? yield* this.search(stress) : undefined;
      const failure = failed === undefined ? yield* this.refine(kind) : yield* this.bisect(stress, failed);
      if (failure === undefined || this.notReproduced.length > 0) return;
      // A refined failure may need no more than the passing search had. That refutes the search.
      if (failed === undefined && failure.amount > (this.results.get(kind)?.noFailure?.amount ?? Infinity)) return;
      this.results.delete(kind);
      amount = below(Math.min(amount, failure.amount));
    }
  }

  /** Shrinks and aims, which costs more than a bisection, so only a passing search leads to it. Returns any new example. */
  private *refine(kind: TimingKind): Steps<TimingFailure | undefined> {
    const { minimiseRuns } = this.options;
    const last = this.failures.get(kind);
    if (last !== undefined && last.request.minimiseRuns < minimiseRuns)
      yield* this.bisect({ kind, amount: last.amount }, { ...last.request, minimiseRuns });
    let isMilder = kind === 'pause' || kind === 'delay';
    while (isMilder && !this.hasEnded) isMilder = yield* this.aim(kind);
    const failure = this.failures.get(kind);
    return failure === last ? undefined : failure;
  }

  /** Returns whether an aimed fault has given a milder example. */
  private *aim(kind: TimingKind): Steps<boolean> {
    const { subject, schedules, minimiseRuns } = this.options;
    const { ignoredChecks } = this;
    const last = this.failures.get(kind);
    const start = last?.request.outcome ?? this.starts.get(kind);
    const amount = last ? rounded(last.amount * AIMED_SHARE) : (this.results.get(kind)?.noFailure?.amount ?? 0);
    if (start === undefined || amount <= MILD_TIMING[kind]) return false;
    const timing = { kind, amount };
    const outcome = { ...start, schedule: last?.finding.schedule ?? [] };
    const request = { outcome, tries: Math.max(LEAST_AIMED, schedules), reach: subject.reach, ignoredChecks };
    const { failed, runs } = (yield { kind: 'aim', timing, ...request }) as AimResult;
    this.tally.addRuns(runs);
    if (failed === undefined) return false;
    // The passing search is refuted even if the measurement is interrupted now.
    if (amount <= (this.results.get(kind)?.noFailure?.amount ?? 0)) this.results.delete(kind);
    return (yield* this.bisect(timing, { ...failed, minimiseRuns })) !== undefined;
  }

  /** Lowers the suggested bounds until an ordinary search passes under all of them. */
  private *confirm(): Steps<void> {
    const halved: TimingKind[] = [];
    for (let round = 0; round < MAX_CONFIRMATIONS && !this.hasEnded; round++) {
      const kinds = TIMING_KINDS.map((kind) => this.toleranceOf(kind));
      const suggested = suggestedBounds(kinds, this.declared, halved);
      if (Object.keys(suggested).length === 0) return;
      // Nothing is known about more than was measured.
      const measured = kinds.flatMap(({ kind, noFailure }) => (noFailure ? [[kind, noFailure.amount] as const] : []));
      const assumed = { ...Object.fromEntries(measured), ...this.declared, ...suggested };
      let isEvidence = false;
      const failed = yield* this.firstFailure({ assumed }, () => (isEvidence = true));
      if (failed === undefined) return void (this.confirmed = isEvidence ? suggested : {});
      if (yield* this.measureAgain(failed)) continue;
      const faults = parseSchedule(failed.outcome.schedule);
      const involved = TIMING_KINDS.filter((kind) => kind in suggested && timingOf(faults, kind) > MILD_TIMING[kind]);
      if (involved.length === 0) return;
      halved.push(...involved);
    }
  }

  /** Returns whether a failure needs only one kind, and less of it than was measured. It then continues that measurement. */
  private *measureAgain({ outcome, property }: BisectionRequest): Steps<boolean> {
    for (const [kind, { noFailure }] of this.results) {
      const faults = parseSchedule(outcome.schedule).filter((fault) => (kindOf(fault) ?? kind) === kind);
      const amount = timingOf(faults, kind);
      if (noFailure === undefined || amount > noFailure.amount) continue;
      const request = { outcome: { ...outcome, schedule: scheduleJson(faults) }, property, minimiseRuns: 0 };
      const failure = (yield { kind: 'bisect', timing: { kind, amount }, ...request }) as TimingFailure | undefined;
      if (failure === undefined) continue;
      this.results.delete(kind);
      this.record(kind, failure);
      yield* this.measure(kind, below(failure.amount));
      return true;
    }
    return false;
  }

  private *bisect(timing: Stress, request: BisectionRequest): Steps<TimingFailure | undefined> {
    const failure = (yield { kind: 'bisect', timing, ...request }) as TimingFailure | undefined;
    if (failure === undefined) this.notReproduced.push(request.outcome.index);
    else this.record(timing.kind, failure);
    return failure;
  }

  private record(kind: TimingKind, failure: TimingFailure): void {
    this.tally.addRuns(failure.runs);
    this.failures.set(kind, failure);
    if (failure.amount <= MILD_TIMING[kind]) this.untimed = failure;
  }

  /** Returns the first failure. If there is none, it records the evidence. */
  private *search(stress: Stress): Steps<BisectionRequest | undefined> {
    const { kind } = stress;
    const noFailure = { amount: 0, schedules: 0, reached: 0 };
    const failed = yield* this.firstFailure(stress, (outcome) => {
      const effective = parseSchedule(outcome.schedule).filter(({ id }) => !outcome.ineffective.includes(id));
      const amount = timingOf(effective, kind);
      noFailure.schedules++;
      if (amount > noFailure.amount) Object.assign(noFailure, { amount, reached: 0 });
      if (amount === noFailure.amount) noFailure.reached++;
      const start = this.starts.get(kind);
      if (start === undefined || rankAsStart(outcome) > rankAsStart(start)) this.starts.set(kind, outcome);
    });
    if (failed !== undefined) return failed;
    const notTested = noFailure.schedules === 0 ? 'no-verdict' : 'no-fault';
    this.results.set(kind, noFailure.amount > MILD_TIMING[kind] ? { noFailure } : { notTested });
    return undefined;
  }

  /** Searches new schedules. `passed` receives each one that is evidence. */
  private *firstFailure(
    timing: SearchTiming,
    passed: (outcome: TriagedOutcome) => void,
  ): Steps<BisectionRequest | undefined> {
    for (let left = this.options.schedules; left > 0; left -= BATCH) {
      const outcomes = yield { kind: 'schedules', timing, from: this.tally.schedules, count: Math.min(left, BATCH) };
      for (const outcome of outcomes as readonly TriagedOutcome[]) {
        this.tally.add(outcome);
        const property = this.failureIn(outcome);
        if (property !== undefined) return { outcome, property, minimiseRuns: 0 };
        if (this.isEvaluated(outcome)) passed(outcome);
      }
    }
    return undefined;
  }

  /** A schedule with a known finding has failed, so it is no evidence either. */
  private isEvaluated({ known = [], undecided, coverage: { verdicts = {} } }: TriagedOutcome): boolean {
    const counts = (check: string): boolean => !this.ignoredChecks.includes(check);
    const hasHeld = Object.entries(verdicts).some(([check, { held }]) => held > 0 && counts(check));
    return hasHeld && known.length === 0 && !undecided.some(counts);
  }
}

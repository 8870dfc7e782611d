/**
 * Shrinks a history that is not linearizable to a minimal counterexample, in three stages.
 *
 * 1. Find the shortest failing prefix by binary search over completions. Its last completion is the culprit.
 *
 * 2. Relax steps: remove a read-only step, and make any other step *optional* (it happened within its interval, or not
 *    at all). The relaxed history allows every behaviour of the original, so its failure proves the original's.
 *    Removing a write would be unsound, because a read of its value would become a false violation.
 *
 * 3. Remove the optional steps that cannot affect the result.
 *
 * A trial that exhausts its budget counts as possibly linearizable, so the result is always a proof, though perhaps not
 * a minimal one.
 */
import type { Status } from '../core/verdict.ts';
import { prefixOf, type Span } from './span.ts';

/** The search budgets for one trial and for all trials of one counterexample. */
const TRIAL_STEPS = 20_000;
const ALL_STEPS = 400_000;

/** The result of a decision procedure for one object's steps. */
export interface Decision<C extends Conflict = Conflict> {
  readonly status: Status;
  /** The number of search steps, or 0 if no search was needed. */
  readonly steps: number;
  /** The conflict, if a known pattern proved the violation. */
  readonly conflict?: C | undefined;
  /** The furthest completion reached, if a search proved the violation. See SearchResult. */
  readonly reached?: number;
}

/** A set of steps that is not linearizable by itself. */
export interface Conflict {
  readonly kind: string;
  readonly steps: readonly Span[];
}

/** The operations that the shrinker needs for one kind of object. */
export interface Reduction<T extends Span, C extends Conflict = Conflict> {
  decide(steps: readonly T[], budget: number): Decision<C>;
  /** Returns the step as an optional one that may have happened before `ret`, or undefined if it is read-only. */
  relaxed(step: T, ret: number): T | undefined;
  /** Removes the optional steps that cannot affect the result. */
  trimmed(steps: readonly T[]): readonly T[];
  /** Returns a step's priority for relaxation. The lowest rank is relaxed first. */
  rank(step: T): number;
}

/** Runs the trials of one counterexample within a shared search budget. */
export class Trials<T extends Span, C extends Conflict = Conflict> {
  readonly reduction: Reduction<T, C>;
  private left = ALL_STEPS;

  constructor(reduction: Reduction<T, C>) {
    this.reduction = reduction;
  }

  decide(steps: readonly T[], budget = TRIAL_STEPS): Decision<C> {
    if (this.left <= 0) return { status: 'undecided', steps: 0 };
    const decision = this.reduction.decide(steps, Math.min(budget, this.left));
    // A trial without a search still takes time, so charge one search step per 64 operations.
    this.left -= decision.steps + (steps.length >>> 6);
    return decision;
  }

  fails(steps: readonly T[]): boolean {
    return this.decide(steps).status === 'violated';
  }
}

export interface FailingPrefix<T extends Span, C extends Conflict = Conflict> {
  readonly steps: readonly T[];
  /** The first step whose completion cannot be linearized. */
  readonly culprit: T;
  readonly decision: Decision<C>;
}

/** Returns the shortest failing prefix of `steps`. `decision` is the violation found for all of them. */
export function shortestFailingPrefix<T extends Span, C extends Conflict>(
  steps: readonly T[],
  decision: Decision<C>,
  trials: Trials<T, C>,
): FailingPrefix<T, C> {
  const ends = steps.filter((step) => step.required).sort((a, b) => a.ret - b.ret);
  const prefixAt = (end: number): T[] =>
    prefixOf(steps, (ends[end] as T).ret, (step, ret) => trials.reduction.relaxed(step, ret));
  let low = 0;
  let high = ends.length - 1;
  let found = decision;
  const attempt = (end: number): boolean => {
    const trial = trials.decide(prefixAt(end), ALL_STEPS);
    if (trial.status !== 'violated') return false;
    high = end;
    found = trial;
    return true;
  };
  // The search has already proved that everything before the completion it reached is linearizable.
  const reached = ends.findIndex((step) => step.ret === decision.reached);
  if (reached > 0) low = attempt(reached) ? reached : reached + 1;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (!attempt(middle)) low = middle + 1;
  }
  return { steps: prefixAt(high), culprit: ends[high] as T, decision: found };
}

/** Relaxes every step except those whose operation id is in `kept`. */
function relaxedExcept<T extends Span>(
  steps: readonly T[],
  kept: ReadonlySet<number>,
  { relaxed, trimmed }: Pick<Reduction<T>, 'relaxed' | 'trimmed'>,
): readonly T[] {
  const result: T[] = [];
  for (const step of steps) {
    const left = !step.required || kept.has(step.source.id) ? step : relaxed(step, step.ret);
    if (left !== undefined) result.push(left);
  }
  return trimmed(result);
}

/**
 * Returns the core of a failing prefix, by relaxing steps greedily while it still fails. `proof` lists the ids of
 * operations that are known to be sufficient, if any.
 */
export function coreOf<T extends Span, C extends Conflict>(
  prefix: FailingPrefix<T, C>,
  proof: readonly number[] | undefined,
  trials: Trials<T, C>,
): readonly T[] {
  const { reduction } = trials;
  const known = proof ?? prefix.decision.conflict?.steps.map((step) => step.source.id);
  let core = prefix.steps;
  if (known !== undefined) {
    const start = relaxedExcept(prefix.steps, new Set(known), reduction);
    if (trials.fails(start)) core = start;
  }
  if (core === prefix.steps) core = lastSteps(prefix, trials);
  const order = core.filter((step) => step.required && step.source.id !== prefix.culprit.source.id);
  order.sort((a, b) => reduction.rank(a) - reduction.rank(b) || a.call - b.call);
  const kept = new Set(core.filter((step) => step.required).map((step) => step.source.id));
  for (const step of order) {
    kept.delete(step.source.id);
    const smaller = relaxedExcept(core, kept, reduction);
    if (trials.fails(smaller)) core = smaller;
    else kept.add(step.source.id);
  }
  return core;
}

/** Keeps only the last few steps before the culprit, and doubles their number until they fail. */
function lastSteps<T extends Span, C extends Conflict>(
  prefix: FailingPrefix<T, C>,
  trials: Trials<T, C>,
): readonly T[] {
  const byEnd = prefix.steps.filter((step) => step.required).sort((a, b) => b.ret - a.ret);
  for (let count = 4; count < byEnd.length; count *= 2) {
    const kept = new Set(byEnd.slice(0, count).map((step) => step.source.id));
    const trial = relaxedExcept(prefix.steps, kept, trials.reduction);
    if (trials.fails(trial)) return trial;
  }
  return trials.reduction.trimmed(prefix.steps);
}

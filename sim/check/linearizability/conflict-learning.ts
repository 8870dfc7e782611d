/**
 * Conflict learning for the register search, so that it backjumps directly to the choice that matters.
 *
 * A depth-first search that cannot get past a completion retries every earlier choice, although the conflict is usually
 * local. This module therefore checks the last few steps in isolation. They may start from any value, with each open
 * step placed or not. They may use the indefinite steps that the current path has left, minus those known to be needed
 * later.
 *
 * If even then they cannot be linearized, no earlier configuration that has used as many indefinite steps can succeed,
 * and the search records that as a nogood. The nogood blames as few used steps as possible. If it blames none, the
 * history is not linearizable. The window doubles with each attempt.
 */
import { registerSearch } from './guided-search.ts';
import type { IntervalSearch } from './interval-search.ts';
import { NOTHING, relaxedStep } from './register-step.ts';
import type { RegisterStep } from './register-step.ts';
import { NONE, type Windows } from './search-window.ts';
import { FOREVER } from './span.ts';

const FEWEST = 8;
const MOST = 1024;

export interface LearningResult {
  /** Whether a new nogood was recorded. */
  readonly isNew: boolean;
  /** The number of search steps that the analysis took. */
  readonly steps: number;
}

/**
 * Tries to learn a nogood where the search is stuck. `most` limits the search steps of one attempt, and `budget` those
 * of all attempts.
 */
export function learnNogood(
  search: IntervalSearch<RegisterStep>,
  valueCount: number,
  most: number,
  budget: number,
): LearningResult {
  const last = search.stuckAt;
  const none = search.windows.classes.map(() => 0);
  let taken = 0;
  const fails = (first: number, used: readonly number[]): boolean => {
    const allowed = Math.min(most, budget - taken);
    if (allowed <= 0) return false;
    const part = registerSearch(nearby(search, first, last, used), valueCount, allowed);
    for (const dead of search.deadAfter(last)) {
      const counts = left(dead, used, search.windows, part.windows);
      if (counts !== undefined) part.giveUp(Infinity, counts);
    }
    const result = part.run();
    taken += result.steps;
    return result.status === 'violated';
  };
  for (let count = FEWEST; count <= MOST && taken < 2 * most; count *= 2) {
    const first = Math.max(0, last + 1 - count);
    const used = search.usedBefore(first) ?? none;
    if (!fails(first, used)) {
      if (first === 0) break;
      continue;
    }
    search.giveUp(
      first,
      blamed(used, (fewer) => fails(first, fewer)),
    );
    return { isNew: true, steps: taken };
  }
  return { isNew: false, steps: taken };
}

/**
 * Translates a nogood that applies after the window into counts of the window's own classes, given the steps `used`
 * before it. Returns undefined if the window lacks some of those steps and so cannot trigger the nogood.
 */
function left(
  dead: readonly number[],
  used: readonly number[],
  whole: Windows,
  part: Windows,
): readonly number[] | undefined {
  const counts = new Map(dead.map((count, c) => [whole.nameOf(c), Math.max(0, count - (used[c] as number))]));
  const own = part.classes.map((_, c) => {
    const count = counts.get(part.nameOf(c)) ?? 0;
    counts.delete(part.nameOf(c));
    return count;
  });
  return [...counts.values()].some((count) => count > 0) ? undefined : own;
}

/** Reduces the counts of used steps as far as the window still fails: first to none, then class by class. */
function blamed(used: readonly number[], fails: (fewer: readonly number[]) => boolean): readonly number[] {
  if (used.every((count) => count === 0)) return used;
  const none = used.map(() => 0);
  if (fails(none)) return none;
  let left = used;
  for (const [c, count] of used.entries()) {
    if (count === 0) continue;
    const fewer = left.map((other, i) => (i === c ? 0 : other));
    if (fails(fewer)) left = fewer;
  }
  return left;
}

/**
 * Returns the steps from completion `first` to completion `last`, starting from any value and without the first `used`
 * indefinite steps of each class.
 */
function nearby(
  { steps, windows }: IntervalSearch<RegisterStep>,
  first: number,
  last: number,
  used: readonly number[],
): readonly RegisterStep[] {
  const end = (position: number): number => (steps[windows.returns[position] as number] as RegisterStep).ret;
  const begin = first === 0 ? -1 : end(first - 1);
  const limit = end(last);
  const gone = new Set(windows.classes.flatMap((members, c) => members.slice(0, used[c])));
  const part: RegisterStep[] = [];
  for (let i = 0; i < steps.length; i++) {
    const step = steps[i] as RegisterStep;
    if (step.call > limit) break;
    if (step.ret <= begin || gone.has(i)) continue;
    const isKept = windows.classOf[i] !== NONE || (step.ret <= limit && (step.call > begin || !step.required));
    const left = isKept ? step : relaxedStep(step, Math.min(step.ret, limit + 0.5));
    if (left !== undefined) part.push(left);
  }
  return first === 0 ? part : [...anyValue(part, begin), ...part];
}

/**
 * Returns an optional write of each value that `part` can distinguish. The writes end before `part` begins, so that it
 * can start from any value.
 */
function anyValue(part: readonly RegisterStep[], begin: number): readonly RegisterStep[] {
  const reported = new Set<number>();
  for (const { from } of part) if (from !== NOTHING) reported.add(from);
  const source = part[0]?.source;
  if (source === undefined) return [];
  // One extra value represents all values that no step observes.
  const other = Math.max(-1, ...reported) + 1;
  const values = part.some(({ kind }) => kind === 'mismatch') ? [...reported, other] : [...reported];
  return values.map((to, i): RegisterStep => {
    const ret = begin - (i + 1) / (values.length + 2);
    return { kind: 'write', from: NOTHING, to, call: -1, ret, required: false, source };
  });
}

/**
 * Among the optional writes that ended before any required step started, keeps only the last of each value. They can
 * only set the starting value, and one write per value is enough for that. If a compare-and-set stores a value that no
 * plain write does, all are kept.
 */
export function withoutSuperseded(core: readonly RegisterStep[]): readonly RegisterStep[] {
  let begin = FOREVER;
  for (const step of core) if (step.required && step.call < begin) begin = step.call;
  const last = new Map<number, RegisterStep>();
  const early = core.filter((step) => !step.required && step.ret < begin);
  for (const step of early) {
    if (step.kind !== 'write') continue;
    const other = last.get(step.to);
    if (other === undefined || other.ret < step.ret) last.set(step.to, step);
  }
  if (early.some((step) => !last.has(step.to))) return core;
  return core.filter((step) => step.required || step.ret >= begin || last.get(step.to) === step);
}

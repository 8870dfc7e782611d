/** Decides one register: by comparing blocks if its values are unique, and by the guided search otherwise. */
import type { Decision } from './counterexample.ts';
import { registerSearch } from './guided-search.ts';
import { learnNogood } from './conflict-learning.ts';
import type { RegisterStep } from './register-step.ts';
import { checkUniqueRegister } from './unique-register.ts';
import type { UniqueConflict } from './unique-register.ts';

/**
 * The number of search steps before the first attempt at conflict learning. It doubles after each attempt that learns
 * nothing.
 */
const PORTION = 10_000;

/**
 * Decides one register. `steps` must be in invocation order, with all value numbers below `valueCount`. `budget` limits
 * the search steps, and `first` is the number before conflict learning starts.
 */
export function decideRegister(
  steps: readonly RegisterStep[],
  valueCount: number,
  budget: number,
  first = PORTION,
): Decision<UniqueConflict> {
  const unique = checkUniqueRegister(steps, valueCount);
  if (unique.status === 'violated') return { status: 'violated', steps: 0, conflict: unique.conflict };
  if (unique.status === 'held' && !steps.some((step) => step.kind === 'mismatch')) return { status: 'held', steps: 0 };
  const search = registerSearch(steps, valueCount, budget);
  let aside = 0;
  let portion = first;
  for (let limit = portion; ;) {
    const { status, steps: taken, reached } = search.run(Math.min(limit, budget - aside));
    if (status !== 'undecided' || taken + aside >= budget) return { status, steps: taken + aside, reached };
    const lesson = learnNogood(search, valueCount, portion, budget - aside - taken);
    aside += lesson.steps;
    portion = lesson.isNew ? first : 2 * portion;
    limit = taken + portion;
  }
}

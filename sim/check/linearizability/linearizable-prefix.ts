/**
 * Finds a valid order for the linearizable prefix of a failing history: everything before the culprit's completion.
 * Reports show it, so that readers see what the culprit would have had to follow.
 */
import type { ExplainedPrefix } from '../core/verdict.ts';
import type { Conflict, FailingPrefix, Reduction } from './counterexample.ts';
import type { SearchResult } from './interval-search.ts';
import { FOREVER, type Span } from './span.ts';

/** The search budget for finding the order, in branching steps. */
export const ORDER_BUDGET = 20_000;
/** The maximum length of a prefix for which an order is computed. */
const MAX_STEPS = 20_000;
/** The number of operations to report, from the end of the order. */
const MAX_REPORTED = 40;

/** Returns the linearizable prefix, or undefined if it is too long or `search` finds no order within its budget. */
export function explainedPrefix<T extends Span, C extends Conflict>(
  { steps, culprit }: FailingPrefix<T, C>,
  { relaxed }: Pick<Reduction<T, C>, 'relaxed'>,
  search: (steps: readonly T[]) => SearchResult<T>,
): ExplainedPrefix | undefined {
  if (steps.length > MAX_STEPS) return undefined;
  const before = steps.flatMap((step) => (step === culprit ? (relaxed(step, FOREVER) ?? []) : step));
  const { order } = search(before);
  if (order === undefined) return undefined;
  const reported = order.slice(-MAX_REPORTED).map(({ source }) => source.id);
  return { operations: before.filter(({ required }) => required).length, order: reported };
}

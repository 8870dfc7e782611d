/** Keeps one warning of each kind for every route of a search. */
import type { RouteWarning } from '../../check/core/default-checks.ts';

/** A warning with the schedule that has shown it. */
export interface SearchedWarning extends RouteWarning {
  readonly index: number;
  readonly seed: string;
  /** Set if only the exploration before the schedules has shown it. It then has the index 0. */
  readonly isExplored?: true;
}

const keyOf = ({ code, subject, violates }: RouteWarning): string => `${code} ${subject} ${violates?.ways[0]}`;

/** Keeps the first example, and prefers one from a schedule. */
export const mergeRouteWarnings = (all: readonly SearchedWarning[]): SearchedWarning[] =>
  all
    .toSorted((a, b) => Number(a.isExplored ?? 0) - Number(b.isExplored ?? 0) || a.index - b.index)
    .filter((one, _, sorted) => sorted.find((other) => keyOf(other) === keyOf(one)) === one);

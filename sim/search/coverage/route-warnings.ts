/** Keeps one warning of each kind for every route of a search. */
import type { RouteWarning } from '../../check/core/default-checks.ts';

/** A warning with the schedule that has shown it. */
export interface SearchedWarning extends RouteWarning {
  readonly index: number;
  readonly seed: string;
  /** Set if only the exploration before the schedules has shown it. It then has no source line, and the index 0. */
  readonly isExplored?: true;
}

/** Keeps the first example, and prefers one that an ordinary request has caused. */
export const mergeRouteWarnings = (all: readonly SearchedWarning[]): SearchedWarning[] =>
  all
    .toSorted(
      (a, b) =>
        Number(a.isProvoked ?? 0) - Number(b.isProvoked ?? 0) ||
        Number(a.isExplored ?? 0) - Number(b.isExplored ?? 0) ||
        a.index - b.index,
    )
    .filter(
      (one, _, sorted) => sorted.find(({ code, subject }) => code === one.code && subject === one.subject) === one,
    );

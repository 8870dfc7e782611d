/** The parts that the finders of hidden failures share. */
import type { Operation, Rerun, RunView, Verdict } from '../../sim/index.ts';

/** Called when a run has ended without a violation. Returns warnings. */
export type Finder = (verdicts: readonly Verdict[], rerun: Rerun) => readonly string[];

/** Fewer failures than this can be chance. */
export const LEAST_FAILURES = 5;

export interface Outcomes {
  total: number;
  failed: number;
}

/** Requests or calls that fail this often are broken for those who depend on them, whatever the SLO of all requests. */
export const isBroken = ({ total, failed }: Outcomes, share: number): boolean =>
  failed >= LEAST_FAILURES && failed >= share * total;

/**
 * Passes each finished request of a user to `add`, also in a run that drops its history. Returns a function that gives the result when
 * the run has ended.
 */
export function foldRequests<T>(view: RunView, create: () => T, add: (state: T, request: Operation) => void): () => T {
  const addTo =
    (state: T) =>
    (request: Operation): void => {
      if (request.background !== true && request.outcome !== 'pending') add(state, request);
    };
  const followed = create();
  const isDropped = view.follow?.(addTo(followed));
  return () => {
    if (isDropped?.() === true) return followed;
    const state = create();
    view.operations.forEach(addTo(state));
    return state;
  };
}

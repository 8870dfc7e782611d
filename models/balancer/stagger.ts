/** Keeps the rotations of several load balancers apart. A change of the available backends can bring them into step. */
import { sum } from '../../sim/base/collections.ts';
import type { RandomStream } from '../../sim/index.ts';
import type { BackendView } from './policy.ts';

export interface StaggerState {
  /** With `phase`: the number of candidates that the latest request to each pool had. */
  candidates?: Map<string, number>;
}

/** Limits the work that very unequal weights cause. */
const LONGEST_ROUND = 1_000;

/** Returns the number of turns to skip before a pick. In one round, the lightest candidate has one turn. */
export function turnsToSkip(
  state: StaggerState,
  pool: string,
  candidates: readonly BackendView[],
  phase: number,
  random: RandomStream,
): number {
  const previous = state.candidates?.get(pool);
  if (previous === candidates.length) return 0;
  state.candidates ??= new Map();
  state.candidates.set(pool, candidates.length);
  const weights = candidates.map(({ weight }) => weight);
  const round = Math.min(LONGEST_ROUND, sum(weights) / Math.min(...weights));
  return Math.floor(round * (previous === undefined ? phase : random.next()));
}

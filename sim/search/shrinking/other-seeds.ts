/**
 * A shrinking step that changes the seed. Some failures depend on millisecond timing, so faults remain that only adjust
 * the timing and cannot be removed individually. With another seed, the essential faults may be enough. A repro
 * includes its seed, so a smaller schedule with another seed is a smaller example of the same failure.
 */
import { conditionsOf, siblingSeed } from '../../base/run-seed.ts';
import { listsMessages } from './messages.ts';
import type { ShrinkState } from './shrink-state.ts';

/** A schedule of this size is small enough. */
const FEW = 2;
const SEEDS = 6;

/**
 * While more than two faults remain, tries other seeds with each fault alone, and then with each fault removed. Each
 * candidate takes at most 6 runs. It must run before operations are limited, because another seed generates different
 * operations.
 */
export function tryOtherSeeds(m: ShrinkState): void {
  if (m.trial.limited !== undefined || m.trial.faults.some(listsMessages)) return;
  const { seed } = m.trial;
  // The second search has tried other seeds for a storm, and a long chain of faults does not survive a change of seed.
  if (conditionsOf(seed).isStorm && m.trial.faults.length > FEW + 1) return;
  const seeds = Array.from({ length: SEEDS }, (_, k) => siblingSeed(seed, k + 1));
  const one = (faults: ShrinkState['trial']['faults']): boolean =>
    seeds.some((other) => m.accept('seed', { ...m.trial, seed: other, faults }));
  for (let better = true; better && m.trial.faults.length > FEW;) {
    const { faults } = m.trial;
    better =
      faults.some((fault) => one([fault])) ||
      faults.toReversed().some(({ id }) => one(faults.filter((fault) => fault.id !== id)));
  }
}

/** Finds users who were logged out, although each of their requests succeeded. */
import { sum } from '../../sim/base/collections.ts';
import type { RunView } from '../../sim/index.ts';
import { LEAST_FAILURES, type Finder } from './finder.ts';

export const lostSessions =
  (view: RunView): Finder =>
  () => {
    const { counters } = view.metrics.toJSON();
    const count = sum(counters.map(({ name, value }) => (name === 'logged-out' ? value : 0)));
    return count < LEAST_FAILURES
      ? []
      : [`users were logged out ${count} times, because their sessions were in the memory of another process`];
  };

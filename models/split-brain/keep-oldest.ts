import { checkOptions, type OptionFields } from '../../sim/index.ts';
import type { SplitBrainResolver } from './resolver.ts';

export interface KeepOldestOptions {
  /**
   * Whether the other members survive instead when the oldest is isolated. If false, a crash of the oldest member stops
   * the whole group.
   * @defaultValue `true`
   */
  readonly downIfAlone?: boolean;
}

const KEEP_OLDEST_OPTIONS: OptionFields<KeepOldestOptions> = { downIfAlone: true };

/** Creates a split brain resolver that keeps the side with the oldest member, however small that side is. */
export function keepOldest(options: KeepOldestOptions = {}): SplitBrainResolver {
  checkOptions(options, KEEP_OLDEST_OPTIONS, 'keepOldest');
  const { downIfAlone = true } = options;
  return {
    name: 'keep-oldest',
    survives({ view, side }) {
      const hasOldest = side[0] === view[0];
      if (!downIfAlone || view.length < 2) return hasOldest;
      // A side without the oldest needs all other members. A smaller one could be disjoint from a side that has the
      // oldest.
      return hasOldest ? side.length > 1 : side.length === view.length - 1;
    },
  };
}

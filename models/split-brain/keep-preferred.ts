import { ConfigError, checkOptions, type OptionFields } from '../../sim/index.ts';
import type { SplitBrainResolver } from './resolver.ts';
import { isMajority } from './keep-majority.ts';

export interface KeepPreferredOptions {
  /** The names of the members in the preferred data centre. */
  readonly members: readonly string[];
}

const KEEP_PREFERRED_OPTIONS: OptionFields<KeepPreferredOptions> = { members: 'a list of names' };

/**
 * Creates a split brain resolver that keeps the side with a majority of the preferred data centre, regardless of the
 * other members. If that whole data centre is lost, no side survives and an operator must intervene. A view with no
 * preferred members falls back to a plain majority.
 * @throws ConfigError if `members` is not a non-empty list of names.
 */
export function keepPreferred(options: KeepPreferredOptions): SplitBrainResolver {
  checkOptions(options, KEEP_PREFERRED_OPTIONS, 'keepPreferred');
  const { members } = options;
  if (!Array.isArray(members) || members.length === 0 || members.some((name) => typeof name !== 'string'))
    throw new ConfigError('keepPreferred.members', members, 'at least one member name');
  const preferred = (names: readonly string[]): readonly string[] => names.filter((name) => members.includes(name));
  return {
    name: 'keep-preferred',
    survives(split) {
      const view = preferred(split.view);
      const side = preferred(split.side);
      return view.length === 0 ? isMajority(split) : side.length > 0 && isMajority({ view, side });
    },
  };
}

/** What happens between two people: a stream for each pair, so that the second of two likes comes after the first, however close they are. */
import { reject } from '../../sim/index.ts';
import type { CommandServerOptions, DecidedEvent } from '../event-sourcing/command-server.ts';

export interface SwipeCommand {
  /** `undo` takes back a like. */
  readonly does: 'like' | 'pass' | 'undo';
  readonly by: string;
  readonly of: string;
}

/** Both find the same. */
export const pairOf = (one: string, other: string): string => [one, other].toSorted().join('+');

interface Pair {
  likes: Set<string>;
  isMatch: boolean;
}

export const PAIRS: Pick<CommandServerOptions<Pair, SwipeCommand>, 'initial' | 'apply' | 'decide'> = {
  initial: () => ({ likes: new Set(), isMatch: false }),
  apply(pair, { type, data }) {
    const { by } = data as SwipeCommand;
    if (type === 'liked') pair.likes.add(by);
    if (type === 'undone') pair.likes.delete(by);
    if (type === 'matched') pair.isMatch = true;
  },
  decide({ likes, isMatch }, { does, by, of }): readonly DecidedEvent[] {
    const data = { by, of };
    if (does === 'pass') return [{ type: 'passed', data }];
    if (does === 'undo') {
      if (isMatch) throw reject('matched', `${by} and ${of} have been told`);
      return likes.has(by) ? [{ type: 'undone', data }] : [];
    }
    const liked = { type: 'liked', data };
    return likes.has(of) && !isMatch ? [liked, { type: 'matched', data }] : [liked];
  },
};

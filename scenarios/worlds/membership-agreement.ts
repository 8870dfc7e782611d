/** A check that a group converges on its membership. */
import { eventually, s, type Check, type NodeRef, type RunView } from '../../sim/index.ts';

/**
 * Checks that, soon after the faults, a majority of the members all consider each other alive. `believes` reads that
 * opinion from a member's state.
 */
export function majorityAgrees<S>(members: readonly NodeRef[], believes: (state: S, id: string) => boolean): Check {
  const core = Math.floor(members.length / 2) + 1;
  const agree = (view: RunView): boolean => {
    const states = members.map((member) => view.state<S>(member));
    const knows = (i: number, j: number): boolean => i === j || believes(states[i] as S, (members[j] as NodeRef).id);
    const up = states.flatMap((state, i) => (state === undefined ? [] : [i]));
    // Grow a group greedily from each member.
    return up.some((first) => {
      const group = [first];
      for (const next of up)
        if (next !== first && group.every((one) => knows(one, next) && knows(next, one))) group.push(next);
      return group.length >= core;
    });
  };
  return eventually('a majority agrees on the membership', agree, { roles: ['member'], within: s(4) });
}

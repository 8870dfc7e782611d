import type { Split, SplitBrainResolver } from './resolver.ts';

/**
 * Returns whether the side has more than half of the view, or exactly half including the lowest name. The group can
 * lose members one at a time, down to two.
 */
export const isMajority = ({ view, side }: Split): boolean =>
  2 * side.length > view.length || (2 * side.length === view.length && side.includes(lowestOf(view)));

const lowestOf = (names: readonly string[]): string => names.reduce((lowest, name) => (name < lowest ? name : lowest));

/**
 * Creates a split brain resolver that keeps the side with a majority of the view. In a tie, the side with the lowest
 * name survives.
 */
export const keepMajority = (): SplitBrainResolver => ({ name: 'keep-majority', survives: isMajority });

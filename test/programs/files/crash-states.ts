/**
 * The property that the files after a crash are explained by a subset of the earlier calls that includes everything
 * synced. The oracle tries all subsets.
 */
import { expect } from '@jest/globals';
import * as fc from 'fast-check';
import { simulate } from '../simulate.ts';

const file = fc.constantFrom('a', 'b', 'd/a');
const folder = fc.constantFrom('d', 'e', 'd/e');
const any = fc.constantFrom('.', 'a', 'b', 'd', 'd/a');
const step = (weight, name, ...args) => ({ weight, arbitrary: fc.tuple(fc.constant(name), ...args) });
const STEP = fc.oneof(
  step(3, 'create', file),
  step(1, 'mkdir', folder),
  step(1, 'link', file, file),
  step(3, 'rename', file, file),
  step(1, 'rename', folder, folder),
  step(1, 'remove', fc.oneof(file, folder)),
  step(5, 'write', file, fc.nat(6), fc.constantFrom('111', '22', '3333')),
  step(1, 'truncate', file, fc.nat(4)),
  step(3, 'fsyncSync', any),
  step(1, 'fsync', any),
);

const isEntry = (effect) => 'from' in effect || 'to' in effect;
const folderOf = (place) => Number(place?.split('/')[0]);

/** Whether a sync of `inode` covers an earlier effect. */
const covers = (inode, effect) =>
  isEntry(effect)
    ? (effect.isNew && effect.inode === inode) || [effect.from, effect.to].map(folderOf).includes(inode)
    : effect.inode === inode;

/** Returns the states that result from applying or, unless it is synced, skipping each effect. */
function outcomes(effects, isRelevant, start, apply) {
  return effects.reduce(
    (states, effect, i) => {
      if (effect.isSync || !isRelevant(effect)) return states;
      const isSynced = effects.slice(i).some((later) => later.isSync && covers(later.inode, effect));
      return [...new Set([...(isSynced ? [] : states), ...states.flatMap((state) => apply(state, effect, isSynced))])];
    },
    [start],
  );
}

function applyData(before, { at, text, size }, isSynced) {
  if (size !== undefined) return [before.slice(0, size).padEnd(size, '\0')];
  const parts = isSynced ? [text] : [...text].map((_, i) => text.slice(0, i + 1));
  return parts.map((part) => before.slice(0, at).padEnd(at, '\0') + part + before.slice(at + part.length));
}

/** Returns no state if the effect is impossible in this one. */
function applyEntry({ inodes, entries }, { inode, from, to, isNew }) {
  const isPossible =
    (isNew || inodes.includes(inode)) &&
    (from === undefined || entries[from] === inode) &&
    (to === undefined || inodes.includes(folderOf(to)));
  if (!isPossible) return [];
  const kept = Object.entries(entries).filter(([place]) => place !== from);
  return [
    { inodes: [...inodes, inode], entries: Object.fromEntries(to === undefined ? kept : [...kept, [to, inode]]) },
  ];
}

function explains(effects, root, tree) {
  const found = String(tree.map(({ place, inode }) => `${place}=${inode}`).sort());
  const hasTree = ({ entries }) =>
    String(
      Object.entries(entries)
        .map((entry) => entry.join('='))
        .sort(),
    ) === found;
  const hasText = ({ inode, text }) =>
    text === undefined ||
    outcomes(effects, (effect) => !isEntry(effect) && effect.inode === inode, '', applyData).includes(text);
  return tree.every(hasText) && outcomes(effects, isEntry, { inodes: [root], entries: {} }, applyEntry).some(hasTree);
}

/** The steps take a few milliseconds, so a crash at this time follows them all. */
const LATE = 400_000;

export const crashStatesAreExplained = fc.asyncProperty(
  fc.array(STEP, { maxLength: 16, size: 'max' }),
  fc.oneof(fc.constant(LATE), fc.integer({ min: 1, max: 1_500 })),
  fc.nat(),
  async (steps, at, seed) => {
    const box = { main: 'crash.mjs', args: [JSON.stringify([['mkdir', 'd'], ['create', 'a'], ...steps])] };
    const factsOf = async (faults) =>
      (await simulate('test/programs/files', { box }, { seed: String(seed), duration: '2s', faults })).states.box.facts;
    const { effects, root } = await factsOf([]);
    const { tree } = await factsOf([{ kind: 'crash', node: 'box', at: `${at}us`, for: '1s' }]);
    // An early crash can interrupt any sync. Then no later call has happened.
    const ends = [...(at === LATE ? [] : effects.keys()), effects.length];
    const isExplained = ends.some((end) => explains(effects.slice(0, end), root, tree));
    expect({ effects, tree, isExplained }).toEqual({ effects, tree, isExplained: true });
  },
);

/** Compares the files and versions that runs have used. */
import { dirname, resolve } from 'node:path';
import { isDigest } from '../../reports/views/versions.ts';
import type { LoadedScenario } from './loaded-scenario.ts';

/** The digest of each file and the version of each server or runtime, by name. */
export type Uses = Readonly<Record<string, string>>;

/** Returns the names that differ or that only one side has. Shows versions, but not digests. */
export function changedUses(before: Uses = {}, now: Uses = {}): readonly string[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])].sort();
  const shown = (value: string): string => (isDigest(value) ? 'present' : value);
  return names
    .filter((name) => before[name] !== now[name])
    .map((name) => {
      const was = before[name] ?? 'absent';
      const is = now[name] ?? 'absent';
      return isDigest(was) && isDigest(is) ? name : `${name} (${shown(was)} → ${shown(is)})`;
    });
}

/** Returns the entries of `uses` whose names `other` has too. */
export const sharedWith = (uses: Uses, other: Uses): Uses =>
  Object.fromEntries(Object.entries(uses).filter(([name]) => Object.hasOwn(other, name)));

/** Compares only the names that both sides have, because different runs of the same code can load different files. */
export const conflictingUses = (a: Uses = {}, b: Uses = {}): readonly string[] =>
  changedUses(sharedWith(a, b), sharedWith(b, a));

/** Returns the absolute paths of a scenario's inputs, and of the files among its uses. Other uses, such as versions, lead to no file. */
export const filesOf = ({ file, folder, inputs = [] }: LoadedScenario, uses: Uses = {}): readonly string[] => [
  ...inputs,
  ...Object.keys(uses).map((name) => resolve(folder ?? dirname(file ?? ''), name)),
];

/**
 * Finds the committed keys with a prefix, or those of one page, without scanning the table. The index is derived from
 * the table's state and is not part of it. It is built on first use, and again if it has missed a commit.
 */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { RowPage } from './statement.ts';
import type { IsolationState } from './table-state.ts';

interface PrefixKeys {
  /** In the order of the table. */
  readonly keys: Set<string>;
  /** In key order. Present once a page has been read. */
  sorted?: string[];
}

/** Every commit updates the keys of each prefix, so their number is limited. */
const MAX_PREFIXES = 16;

const indexes = new WeakMap<IsolationState, { commits: number; readonly prefixes: Map<string, PrefixKeys> }>();

function indexOf(state: IsolationState, prefix: string): PrefixKeys {
  let index = indexes.get(state);
  if (index?.commits !== state.commits || index.prefixes.size > MAX_PREFIXES)
    indexes.set(state, (index = { commits: state.commits, prefixes: new Map() }));
  const known = index.prefixes.get(prefix);
  if (known !== undefined) return known;
  const created = { keys: new Set<string>() };
  // The first character rules out most rows of a large table, and is much cheaper to compare.
  for (const key of state.rows.keys())
    if (prefix === '' || (key[0] === prefix[0] && key.startsWith(prefix))) created.keys.add(key);
  index.prefixes.set(prefix, created);
  return created;
}

/** Updates the index after a commit that wrote these keys. */
export function indexCommit(state: IsolationState, written: readonly string[]): void {
  const index = indexes.get(state);
  if (index?.commits !== state.commits - 1) return;
  index.commits++;
  for (const [prefix, { keys, sorted }] of index.prefixes)
    for (const key of written) {
      if (!key.startsWith(prefix) || state.rows.has(key) === keys.has(key)) continue;
      const at = partitionPoint(sorted ?? [], (other) => other < key);
      if (keys.delete(key)) sorted?.splice(at, 1);
      else {
        keys.add(key);
        sorted?.splice(at, 0, key);
      }
    }
}

/** Returns the committed keys that start with `prefix`, in the order of the table. */
export const committedKeys = (state: IsolationState, prefix: string): Iterable<string> =>
  prefix === '' ? state.rows.keys() : indexOf(state, prefix).keys;

/** Returns the first committed keys with `prefix` that match, in key order: enough for a page and the rows that it skips. */
export function keysForPage(
  state: IsolationState,
  prefix: string,
  { most, skip = 0, after }: RowPage,
  matches: (key: string) => boolean,
): readonly string[] {
  const index = indexOf(state, prefix);
  const sorted = (index.sorted ??= [...index.keys].sort());
  const found: string[] = [];
  const first = after === undefined ? 0 : partitionPoint(sorted, (key) => key <= after);
  for (let at = first; at < sorted.length && found.length < skip + most; at++)
    if (matches(sorted[at] as string)) found.push(sorted[at] as string);
  return found;
}

/**
 * Versioning by vector clocks, as in Dynamo. Each version carries the clock of its causal history, concurrent versions
 * are kept as siblings, and a write replaces every version that its context descends from. Clocks are truncated
 * (vector-clock.ts).
 *
 * Two updates by the same actor always look sequential. If actors are coordinators, two clients that write through one
 * coordinator with the same context therefore lose the first update ("the writes are concurrent, their clocks are not":
 * Preguiça, Baquero, Almeida, Fonte and Gonçalves, "Dotted Version Vectors", 2010). The policy is correct if actors are
 * clients that know their own last write. Coordinators need dotted-version-vectors.ts.
 */
import { canonicalJson, checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import {
  compareClocks,
  counterOf,
  increment,
  mergeClocks,
  truncated,
  TRUNCATION_THRESHOLD,
  type VectorClock,
} from './vector-clock.ts';
import { orderOf, type Order, type Versioning } from './versioning.ts';

export interface ClockedVersion {
  readonly clock: VectorClock;
  readonly value: unknown;
}

/** A list of siblings, none of which descends from another. */
export type ClockedVersions = readonly ClockedVersion[];

export interface VectorClocksOptions {
  /**
   * The maximum number of entries in a clock: a positive integer, or `Infinity` for no truncation.
   * @defaultValue `10`
   */
  readonly limit?: number;
}

const VECTOR_CLOCKS_OPTIONS: OptionFields<VectorClocksOptions> = { limit: true };

/**
 * Creates a versioning policy that tags each value with a vector clock and keeps concurrent values as siblings.
 * @throws ConfigError if `limit` is invalid.
 */
export function vectorClocks(options: VectorClocksOptions = {}): Versioning<ClockedVersions, VectorClock> {
  checkOptions(options, VECTOR_CLOCKS_OPTIONS, 'vectorClocks');
  const { limit = TRUNCATION_THRESHOLD } = options;
  wholeNumber(limit, 'vectorClocks.limit', { max: Infinity });
  return {
    name: 'vector-clocks',
    keepsConcurrent: true,
    empty: [],
    read: (cell) => ({
      values: cell.map(({ value }) => value),
      context: cell.reduce<VectorClock>((joined, { clock }) => mergeClocks(joined, clock), []),
    }),
    write(cell, value, context, { actor, at }) {
      const used = cell.reduce((most, { clock }) => Math.max(most, counterOf(clock, actor)), counterOf(context, actor));
      const written = { clock: truncated(increment(context, actor, at, used + 1), limit), value };
      return maximal([...cell.filter(({ clock }) => !isKnown(clock, context)), written]);
    },
    merge: (a, b) => (a === b ? a : maximal([...a, ...b])),
    compare,
    textOf: (cell) => cell.map(({ clock }) => textOf(clock)).join(', '),
  };
}

const isKnown = (clock: VectorClock, to: VectorClock): boolean => {
  const order = compareClocks(clock, to);
  return order === 'before' || order === 'equal';
};

/** Returns the versions that no other supersedes, without duplicates, in the same order on every replica. */
function maximal(versions: readonly ClockedVersion[]): ClockedVersions {
  if (versions.length < 2) return versions;
  const sorted = versions.toSorted(byText);
  return sorted.filter(({ clock }, at) =>
    sorted.every((other, place) => {
      const order = compareClocks(clock, other.clock);
      return order !== 'before' && (order !== 'equal' || place >= at);
    }),
  );
}

function byText(a: ClockedVersion, b: ClockedVersion): number {
  let one = textOf(a.clock);
  let other = textOf(b.clock);
  // Different values can have equal clocks if two updates got the same actor and counter.
  if (one === other) [one, other] = [canonicalJson(a.value), canonicalJson(b.value)];
  return one < other ? -1 : one > other ? 1 : 0;
}

const textOf = (clock: VectorClock): string => clock.map(({ node, counter }) => `${node}:${counter}`).join(' ');

function compare(a: ClockedVersions, b: ClockedVersions): Order {
  const covers = (one: ClockedVersions, other: ClockedVersions): boolean =>
    other.every(({ clock }) => one.some((version) => isKnown(clock, version.clock)));
  return orderOf(covers(a, b), covers(b, a));
}

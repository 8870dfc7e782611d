/**
 * Versioning by timestamps (last write wins). The latest timestamp wins, and ties go to the greater actor name (Thomas'
 * write rule, 1979; Cassandra). Replicas converge without application-level merging, but one of two concurrent updates
 * is lost. The writers' wall clocks decide which, even against the real order. A write with an older timestamp than the
 * stored one is acknowledged but never visible.
 */
import { ordered, type Order, type Versioning } from './versioning.ts';

export interface TimestampedValue {
  /**
   * The writer's wall-clock time in microseconds, increased if necessary to exceed the same actor's stored timestamp
   * for the key.
   */
  readonly at: number;
  readonly actor: string;
  readonly value: unknown;
}

/** The stored value, or null if the key was never written. */
export type TimestampedCell = TimestampedValue | null;

/**
 * Creates a last-write-wins versioning policy based on wall-clock timestamps. It ignores the context: a write replaces
 * any older value.
 */
export function timestamps(): Versioning<TimestampedCell, null> {
  const merge = (a: TimestampedCell, b: TimestampedCell): TimestampedCell => (compare(a, b) === 'before' ? b : a);
  return {
    name: 'timestamps',
    keepsConcurrent: false,
    empty: null,
    read: (cell) => ({ values: cell === null ? [] : [cell.value], context: null }),
    write(cell, value, _context, { actor, at }) {
      const used = cell?.actor === actor ? cell.at : -Infinity;
      return merge(cell, { at: Math.max(at, used + 1), actor, value });
    },
    merge,
    compare,
    textOf: (cell) => (cell === null ? '' : `${cell.at} ${cell.actor}`),
  };
}

function compare(a: TimestampedCell, b: TimestampedCell): Order {
  if (a === null || b === null) return ordered(a === null ? 0 : 1, b === null ? 0 : 1);
  return a.at === b.at ? ordered(a.actor, b.actor) : ordered(a.at, b.at);
}

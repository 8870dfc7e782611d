/**
 * Checks the linearizability of a counter whose additions all have the same amount, without a search, in O(n log n).
 *
 * Count in units of that amount, and let t(k) be the instant of the k-th addition, so that t(1) ≤ t(2) ≤ … A read of v
 * lies between t(v) and t(v+1). Let C(k) be the last invocation of a read of less than k, and D(k) the first completion
 * of a read of k or more. Then C(k) ≤ t(k) ≤ D(k), a system of difference constraints.
 *
 * Any addition may be the k-th, so each k is a slot with a time window. Every slot up to the largest value read needs
 * an addition whose interval overlaps its window. Filling the slots in order, each with the open addition that
 * completes first, succeeds whenever any assignment does (earliest deadline first). An addition with an unknown outcome
 * has no deadline and need not be used. An addition that completed before the window of its slot, or before the last
 * read, is a violation if it is still unused.
 */
import { partitionPoint } from '../../base/binary-search.ts';
import { CompletionHeap } from './completion-heap.ts';
import { FOREVER, type Span } from './span.ts';

/** A read, with the number of units that it returned. */
export interface UnitRead {
  readonly span: Span;
  readonly units: number;
}

/**
 * A conflict between additions and reads. `missing`: too few additions had started. `surplus`: too many had completed.
 * `backwards`: the second read returned less than the first, which had already completed.
 */
export interface UnitConflict {
  readonly kind: 'missing' | 'surplus' | 'backwards';
  readonly reads: readonly Span[];
  /**
   * The number of additions that were possible (`missing`) or had definitely happened (`surplus`) at the time of the
   * read.
   */
  readonly count: number;
  readonly units: number;
}

/** Returns a conflict, or undefined if the history is linearizable. `additions` must be in invocation order. */
export function unitCounterConflict(additions: readonly Span[], reads: readonly UnitRead[]): UnitConflict | undefined {
  const byUnits = [...reads].sort((a, b) => a.units - b.units);
  const lowest = byUnits[0];
  if (lowest !== undefined && lowest.units < 0)
    return { kind: 'missing', reads: [lowest.span], count: 0, units: lowest.units };
  const most = byUnits.at(-1)?.units ?? 0;
  if (most > additions.length) return missing(byUnits, additions.length, most);
  const deadline = firstCompletions(byUnits);
  const open = new CompletionHeap();
  let next = 0;
  let passed = 0;
  let latest: Span | undefined;
  for (let k = 1; k <= most + 1; k++) {
    for (; passed < byUnits.length && (byUnits[passed] as UnitRead).units < k; passed++) {
      const { span } = byUnits[passed] as UnitRead;
      if (latest === undefined || span.call > latest.call) latest = span;
    }
    const end = k > most ? FOREVER : (deadline[lowerBound(byUnits, k)] as number);
    if (latest !== undefined && latest.call > end)
      return { kind: 'backwards', reads: [firstOf(byUnits, k).span, latest], count: k, units: k };
    for (; next < additions.length && (additions[next] as Span).call < end; next++) open.add(additions[next] as Span);
    const first = open.first();
    if (first === undefined) {
      if (k > most) return undefined;
      return missing(byUnits, k - 1, k);
    }
    if (latest !== undefined && first.ret < latest.call)
      return { kind: 'surplus', reads: [latest], count: k, units: k - 1 };
    open.take();
  }
  return undefined;
}

function missing(byUnits: readonly UnitRead[], count: number, units: number): UnitConflict {
  const read = firstOf(byUnits, units);
  return { kind: 'missing', reads: [read.span], count, units: read.units };
}

/** Returns the read that completed first among those that returned `units` or more. */
const firstOf = (byUnits: readonly UnitRead[], units: number): UnitRead =>
  byUnits.slice(lowerBound(byUnits, units)).reduce((best, read) => (read.span.ret < best.span.ret ? read : best));

/** Returns, for each read in order of units, the earliest completion of that read and all later ones. */
function firstCompletions(byUnits: readonly UnitRead[]): Float64Array {
  const first = new Float64Array(byUnits.length);
  let end = FOREVER;
  for (let i = byUnits.length - 1; i >= 0; i--) {
    end = Math.min(end, (byUnits[i] as UnitRead).span.ret);
    first[i] = end;
  }
  return first;
}

/** Returns the index of the first read that returned `units` or more. */
function lowerBound(byUnits: readonly UnitRead[], units: number): number {
  return partitionPoint(byUnits, (read) => read.units < units);
}

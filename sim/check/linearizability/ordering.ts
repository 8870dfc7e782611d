/** Describes the order of the operations in a counterexample, for any kind of object. */
import { clientText } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import type { Edge } from '../core/verdict.ts';
import type { Span } from './span.ts';
import type { ValueFormatter } from './value-formatter.ts';

/** The maximum number of indefinite operations to explain individually. */
const MAX_INDEFINITE = 8;
/** If a counterexample has more operations than this, only required ones get edges. */
const MAX_ORDERED = 60;

/** Returns the real-time order of the operations, without transitive edges. */
export function realTimeEdges(all: readonly Span[], words: ValueFormatter): Edge[] {
  const core = all.length > MAX_ORDERED ? all.filter(({ required }) => required).slice(-MAX_ORDERED) : all;
  const edges: Edge[] = [];
  for (const a of core) {
    for (const b of core) {
      if (a.ret >= b.call || core.some((c) => a.ret < c.call && c.ret < b.call)) continue;
      const x = a.source;
      const y = b.source;
      const reason = `real time: ${clientText(x)} ended at ${words.instant(x.completedAt)}, ${clientText(y)} began at ${words.instant(y.invokedAt)}`;
      edges.push({ before: x.id, after: y.id, reason });
    }
  }
  return edges;
}

/** Returns the last event of a history before `event`, or -1 if there is none. */
export function lastEventBefore(event: number, operations: readonly Operation[]): number {
  let last = -1;
  for (const op of operations) {
    if (op.invoked < event && op.invoked > last) last = op.invoked;
    if (op.completed < event && op.completed > last) last = op.completed;
  }
  return last;
}

/**
 * Explains why the operations with an unknown outcome cannot resolve the violation: the `relevant` ones individually,
 * and `others` more as a group.
 */
export function indefiniteReasons(
  relevant: readonly Span[],
  named: (op: Operation) => string,
  words: ValueFormatter,
  others: number,
  whyOthers: string,
): unknown[] {
  const reasons: unknown[] = relevant.slice(0, MAX_INDEFINITE).map(({ source }) => ({
    operation: source.id,
    why: `${named(source)} may have taken effect at any time from ${words.instant(source.invokedAt)}; the contradiction remains wherever it is placed`,
  }));
  if (others > 0) reasons.push({ operations: others, why: whyOthers });
  return reasons;
}

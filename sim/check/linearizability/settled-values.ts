/**
 * Shortens a FIFO queue's history by removing the first values, which were enqueued and dequeued before the rest.
 *
 * Suppose that the first m enqueues completed before any other enqueue started, and likewise the first m successful
 * dequeues. Then those dequeues removed exactly those values, in some order. A linearizable history stays linearizable
 * without them, so a violation in the remainder is a violation in the whole.
 */
import type { Remainder } from './object-model.ts';
import { isEmpty } from './queue-patterns.ts';
import type { Span } from './span.ts';

/** Returns the remainder for each m that real time allows, in ascending order. `spans` must be in invocation order. */
export function withoutSettled(spans: readonly Span[]): readonly Remainder[] {
  const enqueues = spans.filter(({ source }) => source.f === 'enqueue');
  // If null is a value, a dequeue that seems empty may have removed it.
  if (enqueues.some(({ source }) => (source.input ?? null) === null)) return [];
  const dequeues = spans.filter((span) => span.source.f === 'dequeue' && !(span.required && isEmpty(span)));
  const ends = new Set(cutsOf(dequeues));
  return cutsOf(enqueues)
    .filter((count) => ends.has(count))
    .map((count) => ({
      steps() {
        const settled = new Set([...enqueues.slice(0, count), ...dequeues.slice(0, count)]);
        return spans.filter((span) => !settled.has(span));
      },
      without: {
        values: count,
        words: `left out: the first ${count === 1 ? 'value, which was' : `${count} values, which were`} enqueued and dequeued before`,
      },
    }));
}

/** Returns each count n for which the first n spans definitely took effect before all the others. */
function cutsOf(spans: readonly Span[]): number[] {
  const cuts: number[] = [];
  let end = -1;
  for (const [i, span] of spans.entries()) {
    if (!span.required) break;
    end = Math.max(end, span.ret);
    if (end < (spans[i + 1]?.call ?? Infinity)) cuts.push(i + 1);
  }
  return cuts;
}

/**
 * Checks the linearizability of a FIFO queue: `enqueue` appends its input, and `dequeue` removes and returns the first
 * value, or null if the queue is empty.
 *
 * Histories with unique values are decided by patterns (queue-patterns.ts). The general search handles repeated values,
 * and empty dequeues that are valid only if open dequeues removed the right values.
 */
import type { Call, ObjectConflict, ObjectModel } from './object-model.ts';
import { isEmpty, queuePattern } from './queue-patterns.ts';
import { decideBySearch } from './sequential-search.ts';
import { withoutSettled } from './settled-values.ts';
import { valueKey, type Span } from './span.ts';

type Items = readonly unknown[];

function step(items: Items, { f, input, output, outcome }: Call): Items | undefined {
  if (f === 'enqueue') return [...items, input];
  if (outcome === 'ok' && valueKey(items[0]) !== valueKey(output)) return undefined;
  return items.length === 0 ? items : items.slice(1);
}

/**
 * Removes the optional enqueues of values that no dequeue is known to have returned, because they cannot help a
 * linearization.
 */
function withoutIdle(spans: readonly Span[]): readonly Span[] {
  const taken = new Set<unknown>();
  for (const span of spans) {
    if (span.source.f === 'dequeue' && span.required) taken.add(valueKey(span.source.output));
  }
  return spans.filter((span) => span.required || span.source.f !== 'enqueue' || taken.has(valueKey(span.source.input)));
}

/**
 * Keeps only the operations on the conflict's values, plus the dequeues with an unknown result. Removing all operations
 * on a value preserves linearizability.
 */
function ofTheirValues(spans: readonly Span[], { steps }: ObjectConflict): readonly Span[] {
  const valueOf = ({ source }: Span): unknown => valueKey(source.f === 'enqueue' ? source.input : source.output);
  const own = new Set(steps);
  const values = new Set(steps.filter((span) => span.source.f === 'enqueue' || !isEmpty(span)).map(valueOf));
  return spans.filter(
    (span) => own.has(span) || (span.source.f === 'dequeue' && !span.required) || values.has(valueOf(span)),
  );
}

export const fifoQueueModel: ObjectModel<Items> = {
  name: 'fifo queue',
  noun: 'queue',
  operations: ['enqueue', 'dequeue'],
  init: () => [],
  step,
  observes: () => false,
  byClient: false,
  decide(spans, budget) {
    const found = queuePattern(spans);
    if (found === undefined) return { status: 'held', steps: 0 };
    if (found !== 'ambiguous' && found.certain) return { status: 'violated', steps: 0, conflict: found.conflict };
    return decideBySearch(spans, fifoQueueModel, budget);
  },
  trimmed: withoutIdle,
  related: ofTheirValues,
  remainders: withoutSettled,
  outputs(spans, culprit) {
    if (culprit.source.f !== 'dequeue') return [];
    const gone = new Set(
      spans.filter((span) => span !== culprit && !isEmpty(span)).map(({ source }) => valueKey(source.output)),
    );
    const left = spans.filter(({ source }) => source.f === 'enqueue' && !gone.has(valueKey(source.input)));
    return [...left.map(({ source }) => source.input), null];
  },
  acceptor() {
    const items: unknown[] = [];
    let head = 0;
    return ({ f, input, output, outcome }) => {
      if (f === 'enqueue') items.push(input);
      else if (outcome === 'ok' && valueKey(items[head]) !== valueKey(output)) return false;
      else if (head < items.length) head++;
      return true;
    };
  },
};

/**
 * Finds violation patterns of a FIFO queue in which every value is enqueued at most once, in O(n log n).
 *
 * A history without open dequeues is linearizable if and only if it contains none of these patterns:
 *
 * 1. A value is dequeued but was never enqueued.
 *
 * 2. A dequeue completes before the enqueue of its value starts.
 *
 * 3. A value is dequeued twice.
 *
 * 4. a is enqueued before b in real time and b is dequeued, but a is dequeued later or never.
 *
 * 5. A dequeue finds the queue empty, although throughout it some value is definitely in the queue. A value is
 *    definitely there from the completion of its enqueue to the start of its dequeue.
 *
 * See Henzinger, Sezgin and Vafeiadis, "Aspect-oriented linearizability proofs", CONCUR 2013, and Bouajjani, Emmi, Enea
 * and Hamza, "On reducing linearizability to state reachability", ICALP 2015.
 *
 * This module also handles open operations. An open enqueue counts if and only if its value was dequeued. An open
 * dequeue may have removed a value that no other dequeue returned. Each value that is overtaken (pattern 4) and never
 * dequeued needs an open dequeue that was invoked before the overtaking dequeue completed. They are matched earliest to
 * earliest, and if that fails, no matching exists. The matching creates no new pattern 4, because anything enqueued
 * before an overtaken value is overtaken too. A different matching might avoid a remaining pattern 5, so `certain` is
 * then false and the caller must search.
 */
import { partitionPoint } from '../../base/binary-search.ts';
import type { Operation } from '../../history/operation.ts';
import type { ObjectConflict } from './object-model.ts';
import { FOREVER, valueKey, type Span } from './span.ts';

/** The enqueue and the dequeue of one value. */
interface Passage {
  readonly key: unknown;
  readonly enqueued: Span;
  readonly dequeued: Span | undefined;
}

/** A violation pattern. `certain` means that it holds whatever the open dequeues did. */
export type QueuePattern = { readonly conflict: ObjectConflict; readonly certain: boolean };

export const isEmpty = ({ source }: Span): boolean => (source.output ?? null) === null;

/**
 * Returns the first pattern found, or undefined if there is none. Returns 'ambiguous' if a value was enqueued twice, or
 * is null, which a dequeue also returns for an empty queue.
 */
export function queuePattern(spans: readonly Span[]): QueuePattern | 'ambiguous' | undefined {
  const enqueued = new Map<unknown, Span>();
  for (const span of spans) {
    if (span.source.f !== 'enqueue') continue;
    const key = valueKey(span.source.input);
    if (key === null || enqueued.has(key)) return 'ambiguous';
    enqueued.set(key, span);
  }
  const dequeued = new Map<unknown, Span>();
  const empty: Span[] = [];
  const open: Span[] = [];
  for (const span of spans) {
    if (span.source.f !== 'dequeue') continue;
    if (!span.required) {
      open.push(span);
      continue;
    }
    if (isEmpty(span)) {
      empty.push(span);
      continue;
    }
    const key = valueKey(span.source.output);
    const from = enqueued.get(key);
    const other = dequeued.get(key);
    if (from === undefined) return { conflict: neverEnqueued(span, key), certain: true };
    if (span.ret < from.call) return { conflict: tooEarly(span, from), certain: true };
    if (other !== undefined) return { conflict: twice(other, span, from), certain: true };
    dequeued.set(key, span);
  }
  const passages: Passage[] = [];
  for (const [key, span] of enqueued) {
    if (span.required || dequeued.has(key)) passages.push({ key, enqueued: span, dequeued: dequeued.get(key) });
  }
  const matched = matchOvertaken(passages, open);
  return 'conflict' in matched ? matched : neverEmpty(matched.passages, empty, open.length === 0);
}

/** Returns the event from which a value is definitely in the queue. An optional enqueue gives no such bound. */
const inAt = ({ enqueued }: Passage): number => (enqueued.required ? enqueued.ret : FOREVER);
const outAt = ({ dequeued }: Passage): number => dequeued?.call ?? FOREVER;

/** A value `a` that was never dequeued, although the later value `b` was dequeued by event `limit`. */
interface Overtaken {
  readonly a: Passage;
  readonly b: Passage;
  readonly limit: number;
}

/** Finds pattern 4. If there is none, returns the passages with each overtaken value matched to an open dequeue. */
function matchOvertaken(
  passages: readonly Passage[],
  open: readonly Span[],
): QueuePattern | { readonly passages: readonly Passage[] } {
  const byCall = passages.filter((b) => b.dequeued !== undefined).sort((a, b) => a.enqueued.call - b.enqueued.call);
  const firstOut = firstOfSuffix(byCall);
  const overtaken: Overtaken[] = [];
  for (const a of passages) {
    const b = firstOut[firstAfter(byCall, inAt(a))];
    const limit = b?.dequeued?.ret ?? FOREVER;
    if (b === undefined || outAt(a) <= limit) continue;
    if (a.dequeued !== undefined) return { conflict: overtaking(a, b), certain: true };
    overtaken.push({ a, b, limit });
  }
  overtaken.sort((x, y) => x.limit - y.limit);
  const through = new Map<Passage, Span>();
  for (const [i, { a, b, limit }] of overtaken.entries()) {
    const dequeue = open[i];
    if (dequeue === undefined || dequeue.call > limit) return { conflict: overtaking(a, b), certain: true };
    through.set(a, dequeue);
  }
  if (through.size === 0) return { passages };
  return { passages: passages.map((a) => (through.has(a) ? { ...a, dequeued: through.get(a) } : a)) };
}

/** Returns, for each index, the passage at or after that index whose dequeue completed first. */
function firstOfSuffix(byCall: readonly Passage[]): (Passage | undefined)[] {
  const first: (Passage | undefined)[] = Array.from({ length: byCall.length });
  let best: Passage | undefined;
  for (let i = byCall.length - 1; i >= 0; i--) {
    const b = byCall[i] as Passage;
    if (best === undefined || (b.dequeued as Span).ret < (best.dequeued as Span).ret) best = b;
    first[i] = best;
  }
  return first;
}

/** Returns the index of the first passage whose enqueue started after `instant`. */
function firstAfter(byCall: readonly Passage[], instant: number): number {
  return partitionPoint(byCall, ({ enqueued }) => enqueued.call < instant);
}

/** Finds pattern 5: a dequeue that returned null although the queue was never empty. */
function neverEmpty(passages: readonly Passage[], empty: readonly Span[], certain: boolean): QueuePattern | undefined {
  const stays = passages.filter((passage) => inAt(passage) < outAt(passage)).sort((a, b) => inAt(a) - inAt(b));
  const waiting = [...empty].sort((a, b) => a.call - b.call);
  let chain: Passage[] = [];
  let next = 0;
  for (const span of waiting) {
    // Extend the chain of values with overlapping stays in the queue up to the start of this dequeue.
    for (; next < stays.length && inAt(stays[next] as Passage) < span.call; next++) {
      chain = extended(chain, stays[next] as Passage);
    }
    const holding = [...chain];
    for (let i = next; i < stays.length; i++) {
      const end = outAt(holding.at(-1) ?? (stays[i] as Passage));
      if (holding.length === 0 || end > span.ret || inAt(stays[i] as Passage) > end) break;
      if (outAt(stays[i] as Passage) > end) holding.push(stays[i] as Passage);
    }
    const needed = holding.filter((passage) => outAt(passage) > span.call);
    const last = needed.at(-1);
    if (last === undefined || outAt(last) <= span.ret) continue;
    const until = needed.findIndex((passage) => outAt(passage) > span.ret);
    const from = needed.slice(0, until + 1);
    return { conflict: foundEmpty(span, from), certain };
  }
  return undefined;
}

/** Adds a passage to a chain of overlapping stays if it ends later, or starts a new chain if it does not overlap. */
function extended(chain: Passage[], passage: Passage): Passage[] {
  const last = chain.at(-1);
  if (last === undefined || inAt(passage) > outAt(last)) return [passage];
  if (outAt(passage) > outAt(last)) chain.push(passage);
  return chain;
}

const neverEnqueued = (dequeue: Span, key: unknown): ObjectConflict => ({
  kind: 'never-written',
  steps: [dequeue],
  sentence(words, operations) {
    const writer = operations.find((op) => op.f === 'enqueue' && valueKey(op.input) === key);
    return `${words.subject(dequeue.source)}${whyNot(writer, dequeue, words.value(dequeue.source.output), (op) => words.named(op))}`;
  },
});

function whyNot(writer: Operation | undefined, dequeue: Span, value: string, named: (op: Operation) => string): string {
  if (writer === undefined) return `, but no client had enqueued ${value}`;
  if (writer.outcome === 'fail') return ` although ${named(writer)} failed and no other client enqueued it`;
  return writer.invoked > dequeue.ret
    ? `, but ${named(writer)} was invoked only after that`
    : `, but no other client enqueued ${value}`;
}

const tooEarly = (dequeue: Span, enqueue: Span): ObjectConflict => ({
  kind: 'read-before-write',
  steps: [dequeue, enqueue],
  sentence: (words) =>
    `${words.subject(dequeue.source)}, but ${words.named(enqueue.source)} was invoked only after that`,
});

const twice = (first: Span, second: Span, enqueue: Span): ObjectConflict => ({
  kind: 'dequeued-twice',
  steps: [enqueue, first, second],
  sentence(words) {
    const [a, b] = first.ret < second.ret ? [first, second] : [second, first];
    return `${words.subject(b.source)} although ${words.subject(a.source)} too, and it was enqueued only once`;
  },
});

const overtaking = (a: Passage, b: Passage): ObjectConflict => ({
  kind: 'overtaken',
  steps: [a.enqueued, b.enqueued, ...[b.dequeued, a.dequeued].filter((span) => span !== undefined)],
  sentence(words) {
    const from = words.subject((b.dequeued as Span).source);
    const value = words.value(a.enqueued.source.input);
    const what =
      a.dequeued === undefined
        ? `no client had dequeued ${value}`
        : `${value} was dequeued only later, by ${words.named(a.dequeued.source)} invoked at ${words.instant(a.dequeued.source.invokedAt)}`;
    return `${from} although ${what}; ${words.ended(a.enqueued.source, b.enqueued.source)}`;
  },
});

const foundEmpty = (span: Span, holding: readonly Passage[]): ObjectConflict => ({
  kind: 'not-empty',
  steps: [
    span,
    ...holding.flatMap(({ enqueued, dequeued }) => (dequeued === undefined ? [enqueued] : [enqueued, dequeued])),
  ],
  sentence(words) {
    const values = holding.map(({ enqueued }) => words.value(enqueued.source.input)).join(', then ');
    return `${words.named(span.source)} found ${words.object} empty (${words.interval(span.source)}) although ${values} was in it all that time`;
  },
});

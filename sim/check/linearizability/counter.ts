/**
 * Checks the linearizability of a counter: `add` adds its input (1 by default), and `read` returns the sum, or null
 * before the first addition.
 *
 * If all amounts are equal, difference constraints decide it (unit-counter.ts). With arbitrary amounts the problem
 * contains subset sum and is NP-complete. However, the value depends only on the set of additions and not on their
 * order, so the search (sequential-search.ts) takes at most n · 2^k steps for k concurrent additions.
 */
import { ConfigError } from '../../base/errors.ts';
import type { Operation } from '../../history/operation.ts';
import type { Decision } from './counterexample.ts';
import type { Automaton, Call, ObjectConflict, ObjectModel } from './object-model.ts';
import type { ObjectFormatter } from './object-formatter.ts';
import { decideBySearch } from './sequential-search.ts';
import { withoutDeadlines, type Span } from './span.ts';
import { unitCounterConflict, type UnitConflict } from './unit-counter.ts';

/** The maximum number of additions to show when a read returns too high a value. The latest ones are shown. */
const MAX_SHOWN = 12;

const amountOf = ({ input }: Pick<Operation, 'input'>): number => (input ?? 1) as number;

function verify(op: Operation): void {
  const value = op.f === 'add' ? amountOf(op) : op.output;
  if (op.f === 'read' && (op.outcome !== 'ok' || value === undefined || value === null)) return;
  if (!Number.isSafeInteger(value))
    throw new ConfigError(
      `operation ${op.id}: ${op.f === 'add' ? 'input of add' : 'output of read'}`,
      value,
      'an integer',
    );
}

/** Creates the model of a counter. `initial` is its value before the first addition. Only whole multiples of `scale` count. */
export function counterModel(initial: number, scale = 1): ObjectModel<number> {
  const seenBy = ({ output }: Pick<Operation, 'output'>): number =>
    Math.floor(((output === null ? initial : output) as number) / scale);
  const addedBy = (add: Pick<Operation, 'input'>): number => Math.floor(amountOf(add) / scale);
  const automaton: Automaton<number> = {
    init: () => initial,
    step(state, call: Call) {
      if (call.f === 'add') return state + addedBy(call);
      return call.outcome !== 'ok' || seenBy(call) === state ? state : undefined;
    },
    observes: (f) => f === 'read',
    byClient: false,
  };
  return {
    ...automaton,
    name: 'counter',
    noun: 'counter',
    operations: ['add', 'read'],
    verify,
    decide: (spans, budget) => decideUnits(spans, initial, seenBy, addedBy) ?? decideBySearch(spans, automaton, budget),
    trimmed: (spans) =>
      spans.filter(({ required, source }) => required || source.f !== 'add' || amountOf(source) !== 0),
    outputs: (_spans, culprit) => (scale === 1 ? near(seenBy(culprit.source)) : []),
  };
}

/** Returns the 24 integers closest to a value. */
const near = (value: number): number[] =>
  Array.from({ length: 24 }, (_, i) => (i % 2 === 0 ? value - 1 - i / 2 : value + (i + 1) / 2));

/** Decides a history in which all additions have the same amount. Returns undefined if the amounts differ. */
function decideUnits(
  spans: readonly Span[],
  initial: number,
  seenBy: (read: Operation) => number,
  addedBy: (add: Operation) => number,
): Decision<ObjectConflict> | undefined {
  const additions = spans.filter(({ source }) => source.f === 'add');
  const unit = additions[0] === undefined ? 1 : addedBy(additions[0].source);
  if (unit === 0 || additions.some(({ source }) => addedBy(source) !== unit)) return undefined;
  const reads = spans.filter(({ source }) => source.f === 'read');
  const counted = reads.map((span) => ({ span, units: (seenBy(span.source) - initial) / unit }));
  const odd = counted.find(({ units }) => !Number.isInteger(units));
  if (odd !== undefined) return { status: 'violated', steps: 0, conflict: betweenUnits(odd.span, unit) };
  const found = unitCounterConflict(withoutDeadlines(additions), counted);
  if (found === undefined) return { status: 'held', steps: 0 };
  return { status: 'violated', steps: 0, conflict: conflictOf(found, additions) };
}

const betweenUnits = (read: Span, unit: number): ObjectConflict => ({
  kind: 'never-written',
  steps: [read],
  sentence: (words) => `${words.subject(read.source)}, which cannot be reached by additions of ${unit}`,
});

const backwards = (first: Span, second: Span, words: ObjectFormatter): string =>
  `${words.subject(second.source)} although ${words.subject(first.source)} before, and no addition reverses the count`;

function conflictOf({ kind, reads, count, units }: UnitConflict, additions: readonly Span[]): ObjectConflict {
  const [read, later] = reads as [Span, ...Span[]];
  if (later !== undefined)
    return { kind: 'new-old-inversion', steps: reads, sentence: (words) => backwards(read, later, words) };
  const ended = additions.filter((span) => span.required && span.ret < read.call).sort((a, b) => a.ret - b.ret);
  const begun = additions.filter((span) => span.call < read.ret);
  const enough = ended.slice(0, Math.max(0, units) + 1);
  return {
    kind: kind === 'missing' ? 'too-many' : 'too-few',
    steps: [read, ...(kind === 'missing' ? begun.slice(-MAX_SHOWN) : enough)],
    sentence(words) {
      const began = begun.length;
      if (kind === 'missing' && began < units)
        return `${words.subject(read.source)}, but only ${began === 1 ? 'one addition' : `${began} additions`} had been invoked by then`;
      if (kind === 'surplus' && ended.length >= count)
        return `${words.subject(read.source)}, but ${ended.length} additions had completed by then`;
      return `${words.subject(read.source)}, which cannot be reconciled with what the other reads saw`;
    },
  };
}

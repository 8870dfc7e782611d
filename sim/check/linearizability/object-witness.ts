/**
 * Builds the witness of a linearizability violation: a description, a minimal set of operations and their ordering
 * constraints.
 */
import type { Operation } from '../../history/operation.ts';
import type { Witness } from '../core/verdict.ts';
import type { FailingPrefix, Trials } from './counterexample.ts';
import type { ObjectConflict, ObjectModel, Settled } from './object-model.ts';
import { ObjectFormatter } from './object-formatter.ts';
import { explainedPrefix, ORDER_BUDGET } from './linearizable-prefix.ts';
import { indefiniteReasons, lastEventBefore, realTimeEdges } from './ordering.ts';
import { searchSequential } from './sequential-search.ts';
import { valueKey, type Span } from './span.ts';

/** The maximum number of alternative outputs to try for the culprit. */
const MAX_TRIED = 24;
/** The maximum length of a prefix for which an order is computed, because the search serialises every state. */
const MAX_ORDERED = 1_500;

export interface ViolatedObject<S> {
  readonly model: ObjectModel<S>;
  readonly key: string;
  readonly operations: readonly Operation[];
  readonly prefix: FailingPrefix<Span, ObjectConflict>;
  readonly core: readonly Span[];
  readonly trials: Trials<Span, ObjectConflict>;
  /** The settled beginning of the history that the core omits. */
  readonly without: Settled | undefined;
}

export function objectWitness<S>(violated: ViolatedObject<S>): Witness {
  const { model, key, operations, prefix, trials, without } = violated;
  const { culprit } = prefix;
  const conflict = trials.decide(violated.core).conflict ?? prefix.decision.conflict;
  const core = shownSpans(violated.core, conflict);
  const shown = core.map(({ source }) => source);
  const words = new ObjectFormatter(model.noun, key, shown);
  const legal = legalOutputs(violated);
  const explained =
    prefix.steps.length > MAX_ORDERED
      ? undefined
      : explainedPrefix(prefix, trials.reduction, (part) => searchSequential(part, model, ORDER_BUDGET));
  const indefinite = prefix.steps.filter((span) => !span.required);
  const relevant = model.trimmed?.(prefix.steps).filter((span) => !span.required) ?? indefinite;
  const sentence = conflict?.sentence?.(words, operations) ?? unexplained(words, culprit.source, shown.length, legal);
  return {
    sentence: without === undefined ? sentence : `${sentence}; ${without.words}`,
    at: culprit.source.completedAt,
    operations: shown.map(({ id }) => id),
    mandatory: core.filter((span) => span.required).map(({ source }) => source.id),
    edges: realTimeEdges(core, words),
    ...(explained === undefined ? {} : { explained }),
    facts: {
      kind: conflict?.sentence === undefined ? 'unexplained' : conflict.kind,
      key,
      culprit: culprit.source.id,
      ...(culprit.source.output === undefined ? {} : { observed: culprit.source.output }),
      legal,
      ...(without === undefined ? {} : { settledValues: without.values }),
      failingEvent: culprit.ret,
      lastGoodEvent: lastEventBefore(culprit.ret, operations),
      indefinite: indefiniteReasons(
        relevant,
        (op) => words.named(op),
        words,
        indefinite.length - relevant.length,
        'nothing in the contradiction depends on them',
      ),
    },
  };
}

/** Returns the spans to show. A pattern is a complete proof, so optional operations outside it are hidden. */
function shownSpans(core: readonly Span[], conflict: ObjectConflict | undefined): readonly Span[] {
  if (conflict?.sentence === undefined) return core;
  const own = new Set(conflict.steps.map(({ source }) => source.id));
  return core.filter(({ required, source }) => required || own.has(source.id));
}

/**
 * Describes a violation that matches no pattern: the number of operations involved, and the outputs that would have
 * been valid.
 */
function unexplained(words: ObjectFormatter, culprit: Operation, shown: number, legal: readonly unknown[]): string {
  const tried = shown === 1 ? 'but that is impossible' : `but no order of the ${shown} operations shown explains it`;
  const instead =
    legal.length === 0 ? '' : `; it could have returned ${legal.map((value) => words.value(value)).join(' or ')}`;
  return `${words.subject(culprit)}, ${tried}${instead}`;
}

/** Returns the outputs that would have been valid for the culprit. */
function legalOutputs<S>({ model, prefix, trials }: ViolatedObject<S>): unknown[] {
  const { culprit, steps } = prefix;
  if (culprit.source.output === undefined) return [];
  const candidates = model.outputs?.(steps, culprit) ?? occurring(steps, culprit.source.f);
  const legal: unknown[] = [];
  const observed = valueKey(culprit.source.output);
  for (const output of candidates.slice(0, MAX_TRIED)) {
    if (valueKey(output) === observed) continue;
    const changed = steps.map((span) => (span === culprit ? { ...span, source: { ...span.source, output } } : span));
    if (trials.decide(changed).status === 'held') legal.push(output);
  }
  return legal;
}

/** Returns candidate outputs, most recent first: the outputs of operations named `f` and the inputs of all others. */
function occurring(steps: readonly Span[], f: string): unknown[] {
  const values = new Map<unknown, unknown>();
  const add = (value: unknown): unknown => (value === undefined ? undefined : values.set(valueKey(value), value));
  for (const { source } of [...steps].reverse()) {
    if (source.f === f) add(source.output);
    else add(source.input);
  }
  return [...values.values()];
}

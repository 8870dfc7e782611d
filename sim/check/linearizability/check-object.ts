/**
 * Checks the linearizability of any object that has a model, and shrinks a violation to a few conflicting operations.
 */
import { ConfigError } from '../../base/errors.ts';
import type { Operation } from '../../history/operation.ts';
import type { Witness } from '../core/verdict.ts';
import {
  coreOf,
  shortestFailingPrefix,
  Trials,
  type Decision,
  type FailingPrefix,
  type Reduction,
} from './counterexample.ts';
import type { ObjectConflict, ObjectModel, Remainder, Settled } from './object-model.ts';
import { objectWitness } from './object-witness.ts';
import { budgetOf, checkObjects, type LinearizabilityResult } from './per-object.ts';
import { decideBySearch } from './sequential-search.ts';
import { spanOf, type Span } from './span.ts';

/**
 * Checks every object in a history.
 * @throws ConfigError for an operation that the model does not support.
 */
export function checkObject<S>(
  model: ObjectModel<S>,
  operations: readonly Operation[],
  budget: number | undefined,
): LinearizabilityResult {
  const { partOf } = model;
  const part = partOf === undefined ? undefined : (op: Operation): string => `${op.key} ${partOf(op)}`;
  const evaluate = (key: string, own: readonly Operation[], left: number) => {
    const spans = spansOf(model, own);
    const decision = decide(model, spans, left);
    return { ...decision, witness: () => witnessOf(model, key, own, spans, decision) };
  };
  return checkObjects(operations, model.noun, budgetOf(budget), evaluate, part);
}

/** Returns the operations that constrain the linearization, in invocation order. */
function spansOf<S>(model: ObjectModel<S>, operations: readonly Operation[]): Span[] {
  const spans: Span[] = [];
  for (const operation of operations) {
    if (!model.operations.includes(operation.f))
      throw new ConfigError(
        `operation ${operation.id}: f`,
        operation.f,
        `one of ${model.operations.join(', ')} on a ${model.noun}`,
      );
    model.verify?.(operation);
    if (operation.outcome === 'fail') continue;
    const known = operation.outcome === 'ok' && operation.output !== undefined;
    if (known || !model.observes(operation.f)) spans.push(spanOf(operation));
  }
  return spans.sort((a, b) => a.call - b.call);
}

const decide = <S>(model: ObjectModel<S>, spans: readonly Span[], budget: number): Decision<ObjectConflict> =>
  model.decide?.(spans, budget) ?? decideBySearch(spans, model, budget);

/** Removes from a failing prefix the operations that are unrelated to its conflict. */
function related<S>(
  model: ObjectModel<S>,
  prefix: FailingPrefix<Span, ObjectConflict>,
  trials: Trials<Span, ObjectConflict>,
): FailingPrefix<Span, ObjectConflict> {
  const { conflict } = prefix.decision;
  const steps = conflict === undefined ? undefined : model.related?.(prefix.steps, conflict);
  return steps !== undefined && steps.includes(prefix.culprit) && trials.fails(steps) ? { ...prefix, steps } : prefix;
}

interface Shortened {
  readonly prefix: FailingPrefix<Span, ObjectConflict>;
  readonly without?: Settled;
}

/**
 * Removes as much of the settled beginning of a failing prefix as possible. It is used when no pattern identifies the
 * conflict.
 */
function withoutSettledStart<S>(
  model: ObjectModel<S>,
  prefix: FailingPrefix<Span, ObjectConflict>,
  trials: Trials<Span, ObjectConflict>,
): Shortened {
  if (prefix.decision.conflict !== undefined) return { prefix };
  const remainders = model.remainders?.(prefix.steps) ?? [];
  let found: Shortened = { prefix };
  for (let low = 0, high = remainders.length; low < high;) {
    const middle = (low + high) >>> 1;
    const { steps: left, without } = remainders[middle] as Remainder;
    const steps = left();
    const decision = trials.decide(steps);
    if (decision.status === 'violated' && steps.includes(prefix.culprit)) {
      found = { prefix: { ...prefix, steps, decision }, without };
      low = middle + 1;
    } else high = middle;
  }
  return found;
}

function witnessOf<S>(
  model: ObjectModel<S>,
  key: string,
  operations: readonly Operation[],
  spans: readonly Span[],
  decision: Decision<ObjectConflict>,
): Witness {
  const reduction: Reduction<Span, ObjectConflict> = {
    decide: (steps, budget) => decide(model, steps, budget),
    relaxed: (span, ret) => (model.observes(span.source.f) ? undefined : { ...span, ret, required: false }),
    trimmed: (steps) => model.trimmed?.(steps) ?? steps,
    rank: ({ source }) => (model.observes(source.f) ? 0 : 1),
  };
  const trials = new Trials(reduction);
  const prefix = shortestFailingPrefix(spans, decision, trials);
  const { prefix: short, without } = withoutSettledStart(model, prefix, trials);
  const core = coreOf(related(model, short, trials), undefined, trials);
  return objectWitness({ model, key, operations, prefix, core, trials, without });
}

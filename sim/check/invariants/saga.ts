/**
 * Checks the guarantee of a saga at the end of a run (Garcia-Molina and Salem, SIGMOD 1987): either all its steps ran
 * once, or every step that ran was compensated once, in reverse order.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { titleAndId } from '../core/built-in-ids.ts';
import type { Check, RunView } from '../core/check.ts';
import { notEvaluated } from '../core/not-evaluated.ts';
import type { Verdict, Witness } from '../core/verdict.ts';

/** A step or a compensation of a saga, as recorded by the service that applied it. */
export interface SagaEffect {
  readonly saga: string;
  readonly step: string;
  readonly kind: 'done' | 'undone';
}

export interface SagaOptions {
  /** Returns all effects, in the order in which they happened. */
  readonly effects: (view: RunView) => Iterable<SagaEffect>;
  /** Returns every saga that was started, with its steps in order and the outcome according to its coordinator. */
  readonly sagas: (view: RunView) => Iterable<Saga>;
  /**
   * The title of the check.
   * @defaultValue `'sagas complete or are fully compensated'`
   */
  readonly name?: string;
}

const SAGA_OPTIONS: OptionFields<SagaOptions> = {
  effects: 'a function from the view of a run to its effects',
  sagas: 'a function from the view of a run to its sagas',
  name: true,
};

/** A saga as its coordinator reports it. */
export interface Saga {
  readonly id: string;
  readonly steps: readonly string[];
  readonly outcome: 'completed' | 'compensated' | 'running';
}

/**
 * Checks that every saga either completes all its steps or compensates those that ran. A step that is missing,
 * repeated, not compensated, compensated twice or compensated out of order violates it.
 */
export function sagaCompletion(options: SagaOptions): Check {
  checkOptions(options, SAGA_OPTIONS, 'sagaCompletion');
  const { name = 'sagas complete or are fully compensated' } = options;
  const verdict = (view: RunView): Verdict => {
    const base = { check: name, kind: 'history' } as const;
    const effects = Map.groupBy(options.effects(view), ({ saga }) => saga);
    let running = 0;
    let ended = 0;
    for (const saga of options.sagas(view)) {
      const own = effects.get(saga.id) ?? [];
      if (saga.outcome === 'running') running++;
      else ended++;
      const wrong = faultOf(saga, own);
      if (wrong === undefined) continue;
      const sentence = `saga ${saga.id}, ${saga.outcome}: ${wrong}`;
      const facts = { saga: saga.id, outcome: saga.outcome, effects: own.map(({ step, kind }) => `${kind} ${step}`) };
      const witness: Witness = { sentence, at: view.end, operations: [], facts };
      return { ...base, status: 'violated', message: sentence, witness };
    }
    if (ended + running === 0) return notEvaluated({ name, kind: 'history' }, 'no saga was started');
    const message = `${ended} sagas ended${running > 0 ? `, ${running} still running` : ''}`;
    return { ...base, status: running > 0 ? 'undecided' : 'held', message };
  };
  return {
    ...titleAndId(name),
    kind: 'history',
    promise: 'every saga either runs all its steps once, or compensates each completed step once, in reverse order',
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** Describes the first problem in a saga's effects, or returns undefined if there is none. */
function faultOf({ steps, outcome }: Saga, effects: readonly SagaEffect[]): string | undefined {
  const done: string[] = [];
  const undone = new Set<string>();
  for (const { step, kind } of effects) {
    if (!steps.includes(step)) return `${canonicalJson(step)} is not one of its steps`;
    if (kind === 'undone') {
      const last = done.findLast((other) => !undone.has(other));
      if (undone.has(step)) return `${step} was undone twice`;
      if (last === undefined || !done.includes(step)) return `${step} was undone, but never done`;
      if (last !== step) return `${step} was undone before ${last}, which was done later`;
      undone.add(step);
    } else if (done.includes(step))
      return `${step} was done ${undone.has(step) ? 'again after it was undone' : 'twice'}`;
    else if (undone.size > 0) return `${step} was done after ${[...undone][0]} was undone`;
    else done.push(step);
  }
  const inOrder = done.findIndex((step, i) => step !== steps[i]);
  if (inOrder >= 0) return `${done[inOrder]} was done before ${steps[inOrder]}`;
  if (outcome === 'completed' && undone.size > 0) return `${[...undone][0]} was undone`;
  if (outcome === 'completed' && done.length < steps.length) return `${steps[done.length]} was never done`;
  const standing = done.find((step) => !undone.has(step));
  return outcome === 'compensated' && standing !== undefined ? `${standing} was not undone` : undefined;
}

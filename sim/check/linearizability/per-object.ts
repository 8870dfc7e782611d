/**
 * Checks each object separately. Linearizability is local: a history is linearizable if and only if each object's
 * subhistory is (Herlihy and Wing, 1990).
 */
import { wholeNumber } from '../../base/numbers.ts';
import type { Operation } from '../../history/operation.ts';
import type { Status, Witness } from '../core/verdict.ts';

/** The result of checking a history for linearizability. */
export interface LinearizabilityResult {
  readonly status: Status;
  /** A human-readable summary. For a violation, it is the sentence of the witness. */
  readonly message: string;
  /** The number of search steps, or 0 if no search was needed. Steps spent on shrinking the witness do not count. */
  readonly steps: number;
  /** The key of the object that is violated or undecided. */
  readonly key?: string;
  /** The counterexample, if the history is not linearizable. */
  readonly witness?: Witness;
}

/** The result for one object. Its witness is computed on demand. */
export interface ObjectResult {
  readonly status: Status;
  readonly steps: number;
  /** A lower bound for the event at which the object is violated, if one is known. */
  readonly reached?: number;
  witness(): Witness;
}

/** The default search budget for all objects together. A step takes about a microsecond. */
const DEFAULT_BUDGET = 2_000_000;

/**
 * Returns the given search budget, or the default.
 * @throws ConfigError if it is not a positive integer.
 */
export function budgetOf(budget: number | undefined): number {
  if (budget === undefined) return DEFAULT_BUDGET;
  wholeNumber(budget, 'budget', {}, 'an integer number of search steps');
  return budget;
}

/** Checks every object in a history. If several are violated, it reports the violation that occurred first. */
export function checkObjects(
  operations: readonly Operation[],
  noun: string,
  budget: number,
  evaluate: (key: string, part: readonly Operation[], budget: number) => ObjectResult,
  partOf: (operation: Operation) => string = ({ key }) => key,
): LinearizabilityResult {
  const violated: [string, ObjectResult][] = [];
  let undecided: string | undefined;
  let steps = 0;
  const objects = Map.groupBy(operations, partOf);
  for (const [part, own] of objects) {
    const key = (own[0] as Operation).key;
    // Even with the budget exhausted, an object that needs no search can be decided.
    const object = evaluate(key, own, Math.max(1, budget - steps));
    steps += object.steps;
    if (object.status === 'violated') violated.push([key, object]);
    if (object.status === 'undecided') undecided ??= part;
  }
  if (violated.length > 0) return { ...earliest(violated), steps };
  if (undecided === undefined)
    return { status: 'held', message: summary(operations.length, noun, objects.size), steps };
  const own = objects.get(undecided) as readonly Operation[];
  const key = (own[0] as Operation).key;
  const where = key === '' ? '' : ` for ${key}`;
  const message = `${budget} search steps were not enough to decide linearizability${where} (${own.length} operations)`;
  return { status: 'undecided', message, steps, key };
}

/** A witness costs far more than a verdict, so none is computed for an object that cannot be the first to fail. */
function earliest(violated: readonly [string, ObjectResult][]): Omit<LinearizabilityResult, 'steps'> {
  let key = '';
  let first: Witness | undefined;
  for (const [name, object] of violated.toSorted(([, a], [, b]) => boundOf(a) - boundOf(b))) {
    if (first !== undefined && boundOf(object) > eventOf(first)) break;
    const witness = object.witness();
    if (first !== undefined && eventOf(witness) >= eventOf(first)) continue;
    key = name;
    first = witness;
  }
  const witness = first as Witness;
  return { status: 'violated', message: witness.sentence, key, witness };
}

const boundOf = ({ reached = 0 }: ObjectResult): number => reached;
const eventOf = (witness: Witness): number => witness.facts?.['failingEvent'] as number;

const summary = (operations: number, noun: string, objects: number): string =>
  `linearizable: ${operations} operations on ${objects === 1 ? `one ${noun}` : `${objects} ${noun}s`}`;

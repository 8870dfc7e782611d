/**
 * Compares the verdict and the witness for any object with brute force, on small random histories of a mostly correct
 * object.
 */
import { NEVER } from '../../sim/base/time.ts';
import type { LinearizabilityResult } from '../../sim/check/linearizability/per-object.ts';
import type { Specification } from '../../sim/check/specification.ts';
import type { Operation, Outcome } from '../../sim/history/operation.ts';
import { explainable, type SequentialSpec } from './brute-force.ts';
import { numbers } from './register-histories.ts';

/**
 * The result of a correct object that cannot perform an operation. The operation then fails, unless a wrong result is
 * injected.
 */
export const REFUSED = Symbol('refused');

export type Below = (bound: number) => number;

/** Describes how to generate the histories of an object, and its correct behaviour. */
export interface Subject<S> {
  readonly specification: Specification;
  /** A specification written for this test, independent of the checker's. */
  readonly spec: SequentialSpec<S>;
  /** Generates a client's next operation. `count` is the number of operations so far. */
  draw(below: Below, client: string, count: number): Pick<Operation, 'f' | 'input'>;
  /** The correct implementation, which updates its state and returns the output. */
  apply(state: { current: S }, operation: Operation): unknown;
  /** Returns a wrong output. */
  wrong(output: unknown, operation: Operation, below: Below): unknown;
  /** Converts operations to the variants that brute force tries. By default they are unchanged. */
  told?(operations: readonly Operation[]): readonly (readonly Operation[])[];
  /** Whether an operation is independent of those shown, so that the witness may omit it entirely. */
  isApart?(operation: Operation, shown: readonly Operation[]): boolean;
  /** The operations that are dropped if their output is unknown. */
  readonly silent?: readonly string[];
}

export interface Shape {
  readonly operations: number;
  readonly clients: number;
  /** The probabilities, in percent. */
  readonly indefinite: number;
  readonly wrong: number;
  readonly failed: number;
}

export const smallShape = (below: Below): Shape => ({
  operations: 2 + below(6),
  clients: 1 + below(4),
  indefinite: [0, 0, 15, 40][below(4)] as number,
  wrong: [0, 5, 20, 60][below(4)] as number,
  failed: [0, 10][below(2)] as number,
});

/**
 * Generates a history in which each operation takes effect between its invocation and completion, with some wrong
 * results.
 */
export function drawnHistory<S>(
  subject: Subject<S>,
  seed: number,
  shape = smallShape(numbers(seed ^ 0x3333)),
): Operation[] {
  const below = numbers(seed);
  const operations: Operation[] = [];
  const state = { current: subject.spec.init() };
  const busy = new Map<number, { id: number; applied: boolean; output: unknown }>();
  const names = Array.from({ length: shape.clients }, (_, c) => c);
  let nextName = shape.clients;
  for (let event = 1; operations.length < shape.operations || busy.size > 0; event++) {
    const slot = below(shape.clients);
    const open = busy.get(slot);
    if (open === undefined) {
      if (operations.length === shape.operations) continue;
      const id = operations.length;
      const client = `c${names[slot]}`;
      const drawn = subject.draw(below, client, id);
      operations.push(begun(id, client, drawn.f, drawn.input, event));
      busy.set(slot, { id, applied: false, output: undefined });
      continue;
    }
    const operation = operations[open.id] as Operation;
    if (!open.applied && below(100) < 40) {
      open.applied = true;
      open.output = subject.apply(state, operation);
      continue;
    }
    busy.delete(slot);
    const chance = below(100);
    const indefinite = chance < shape.indefinite;
    const fails = !indefinite && !open.applied && chance < shape.indefinite + shape.failed;
    if (!open.applied && !fails && (!indefinite || below(2) === 0)) open.output = subject.apply(state, operation);
    if (indefinite && below(3) > 0) names[slot] = nextName++;
    const isWrong = below(100) < shape.wrong;
    const refused = open.output === REFUSED;
    const failed = fails || (refused && !isWrong);
    const outcome: Outcome = indefinite ? (below(2) === 0 ? 'info' : 'pending') : failed ? 'fail' : 'ok';
    const answer = refused ? undefined : open.output;
    const output = isWrong && outcome === 'ok' ? subject.wrong(answer, operation, below) : answer;
    operations[open.id] = ended(operation, outcome, output, event);
  }
  return operations;
}

/* Built field by field, because a spread would dominate the test's running time. */
const begun = (id: number, client: string, f: string, input: unknown, event: number): Operation => ({
  id,
  client,
  f,
  key: '',
  input,
  output: undefined,
  outcome: 'pending',
  invoked: event,
  completed: Number.MAX_SAFE_INTEGER,
  invokedAt: event * 1_000,
  completedAt: NEVER,
});

const ended = (operation: Operation, outcome: Outcome, output: unknown, event: number): Operation => ({
  id: operation.id,
  client: operation.client,
  f: operation.f,
  key: '',
  input: operation.input,
  output: outcome === 'ok' ? output : undefined,
  outcome,
  invoked: operation.invoked,
  completed: outcome === 'ok' || outcome === 'fail' ? event : Number.MAX_SAFE_INTEGER,
  invokedAt: operation.invokedAt,
  completedAt: outcome === 'pending' ? NEVER : event * 1_000,
});

const explains = <S>(subject: Subject<S>, operations: readonly Operation[]): boolean => {
  const silent = (op: Operation): boolean => op.outcome !== 'ok' && (subject.silent ?? []).includes(op.f);
  const heard = operations.filter((op) => !silent(op));
  return (subject.told?.(heard) ?? [heard]).some((told) => explainable(told, subject.spec));
};

/** Describes what is wrong with the checker's result, or returns undefined if it is correct. */
export function faultOf<S>(
  subject: Subject<S>,
  operations: readonly Operation[],
  result: LinearizabilityResult = subject.specification.decide(operations),
  withWitness = true,
): string | undefined {
  const legal = explains(subject, operations);
  if (result.status !== (legal ? 'held' : 'violated'))
    return `${result.status}, but brute force says ${legal}: ${result.message}`;
  if (legal || !withWitness) return undefined;
  const { witness } = result;
  if (witness === undefined) return 'no witness';
  const end = witness.facts?.['failingEvent'] as number;
  const good = witness.facts?.['lastGoodEvent'] as number;
  const prefix = prefixOf(operations, end);
  if (explains(subject, prefix)) return `the failing prefix can be explained: ${result.message}`;
  if (!explains(subject, prefixOf(operations, good)))
    return `the last good prefix cannot be explained: ${result.message}`;
  const mandatory = new Set(witness.mandatory);
  const shown = new Set(witness.operations);
  if (![...mandatory].every((id) => shown.has(id))) return 'a mandatory operation is not shown';
  const told = operations.filter(({ id }) => shown.has(id));
  const settled = new Set(settledOperations(operations, (witness.facts?.['settledValues'] as number | undefined) ?? 0));
  if ([...settled].some((op) => shown.has(op.id))) return 'an operation is both shown and reported as left out';
  const isApart = (op: Operation): boolean =>
    settled.has(op) || (!shown.has(op.id) && subject.isApart?.(op, told) === true);
  const relaxed = prefix
    .filter((op) => op.outcome !== 'fail' && !isApart(op))
    .map((op): Operation => (mandatory.has(op.id) ? op : { ...op, outcome: 'info', output: undefined }));
  if (explains(subject, relaxed)) return `the mandatory operations do not suffice: ${result.message}`;
  if (
    explains(
      subject,
      relaxed.filter((op) => shown.has(op.id)),
    )
  )
    return `the operations shown do not suffice: ${result.message}`;
  return faultOfLegal(subject, prefix, witness.facts?.['culprit'] as number, witness.facts?.['legal'] as unknown[]);
}

/**
 * Returns the enqueues and dequeues of a queue's first `count` values. Each must complete before any later operation of
 * its kind starts, so that these dequeues removed exactly these values.
 */
function settledOperations(operations: readonly Operation[], count: number): readonly Operation[] {
  const took = operations.filter((op) => op.outcome !== 'fail');
  return ['enqueue', 'dequeue'].flatMap((f) => {
    const all = took.filter(
      (op) => op.f === f && (f === 'enqueue' || op.outcome !== 'ok' || (op.output ?? null) !== null),
    );
    const first = all.slice(0, count);
    const end = Math.max(...first.map((op) => op.completed));
    if (count > 0 && (first.length < count || all.slice(count).some((op) => op.invoked < end)))
      throw new Error(`the first ${count} values had not come and gone`);
    return first;
  });
}

function faultOfLegal<S>(
  subject: Subject<S>,
  prefix: readonly Operation[],
  culprit: number,
  legal: readonly unknown[],
): string | undefined {
  for (const output of legal) {
    const changed = prefix.map((op) => (op.id === culprit ? { ...op, output } : op));
    if (!explains(subject, changed)) return `${JSON.stringify(output)} is reported as valid, but is not`;
  }
  return undefined;
}

/** Returns the history as it was just after event `end`. Operations that fail later are already treated as failed. */
function prefixOf(operations: readonly Operation[], end: number): Operation[] {
  const open = { outcome: 'pending', completed: Number.MAX_SAFE_INTEGER, output: undefined } as const;
  return operations
    .filter((op) => op.invoked <= end && (op.outcome !== 'fail' || op.completed <= end))
    .map((op) => (op.completed <= end ? op : { ...op, ...open }));
}

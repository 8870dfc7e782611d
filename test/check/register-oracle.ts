/** Compares a register's verdict and witness with brute force. */
import { checkRegister } from '../../sim/check/linearizability/linearizable-register.ts';
import type { LinearizabilityResult } from '../../sim/check/linearizability/per-object.ts';
import { isRejectedCas, type Operation } from '../../sim/history/operation.ts';
import { explainable, registerSpec } from './brute-force.ts';
import { numbers, randomHistory } from './register-histories.ts';
import type { Shape } from './register-histories.ts';

export interface Evaluation {
  readonly result: LinearizabilityResult;
  readonly operations: readonly Operation[];
  /** The problem with the result, or undefined if it is correct. */
  readonly fault: string | undefined;
}

/**
 * Generates a small history with unique or few values, some wrong results, and some indefinite or failed operations.
 */
export function smallHistory(seed: number): Operation[] {
  const draw = numbers(seed ^ 0x5555);
  const shape: Shape = {
    operations: 2 + draw(6),
    clients: 2 + draw(4),
    values: draw(2) === 0 ? 0 : 1 + draw(4),
    reads: 20 + draw(50),
    cas: draw(50),
    indefinite: draw(3) * 15,
    failed: draw(20),
    wrong: [0, 5, 20, 60][draw(4)] as number,
  };
  return randomHistory(seed, shape);
}

/** Checks a small history and verifies every claim in the result. */
export function judge(operations: readonly Operation[], failedCasObserves: boolean): Evaluation {
  const result = checkRegister(operations, { failedCasObserves });
  const legal = explains(operations, failedCasObserves);
  let fault: string | undefined;
  if (result.status !== (legal ? 'held' : 'violated')) fault = `${result.status}, but brute force says ${legal}`;
  else if (!legal) fault = faultOfWitness(result, operations, failedCasObserves);
  return { result, operations, fault };
}

function explains(operations: readonly Operation[], failedCasObserves: boolean): boolean {
  const relevant = operations.filter((op) => op.f !== 'read' || op.outcome === 'ok');
  return explainable(relevant, registerSpec(null), (op) => failedCasObserves && op.f === 'cas' && isRejectedCas(op));
}

function faultOfWitness(
  { witness }: LinearizabilityResult,
  operations: readonly Operation[],
  observes: boolean,
): string | undefined {
  if (witness === undefined) return 'no witness';
  const end = witness.facts?.['failingEvent'] as number;
  const good = witness.facts?.['lastGoodEvent'] as number;
  const prefix = prefixOf(operations, end);
  if (explains(prefix, observes)) return 'the failing prefix can be explained';
  if (!explains(prefixOf(operations, good), observes)) return 'the last good prefix cannot be explained';
  const mandatory = new Set(witness.mandatory);
  const relaxed = prefix.flatMap((op): Operation[] => {
    if (mandatory.has(op.id)) return [op];
    return op.f === 'read' || op.outcome === 'fail' ? [] : [{ ...op, outcome: 'info' }];
  });
  if (explains(relaxed, observes)) return 'the mandatory operations do not suffice';
  const shown = new Set(witness.operations);
  if (
    explains(
      relaxed.filter((op) => shown.has(op.id)),
      observes,
    )
  )
    return 'the operations shown do not suffice';
  return faultOfLegal(witness.facts?.['culprit'] as number, witness.facts?.['legal'] as unknown[], prefix, observes);
}

function faultOfLegal(
  culprit: number,
  legal: unknown[],
  prefix: readonly Operation[],
  observes: boolean,
): string | undefined {
  if (prefix.find((op) => op.id === culprit)?.f !== 'read') return undefined;
  const known = new Set<unknown>([null]);
  for (const op of prefix) {
    if (op.f === 'write') known.add(op.input);
    if (op.f === 'cas') known.add((op.input as unknown[])[1]);
  }
  for (const value of known) {
    const changed = prefix.map((op) => (op.id === culprit ? { ...op, output: value } : op));
    if (explains(changed, observes) !== legal.includes(value))
      return `${String(value)} is wrong among the legal values`;
  }
  return undefined;
}

/** Returns the history as it was just after event `end`. Operations that fail later are already treated as failed. */
function prefixOf(operations: readonly Operation[], end: number): Operation[] {
  const open = { outcome: 'pending', completed: Number.MAX_SAFE_INTEGER } as const;
  return operations
    .filter((op) => op.invoked <= end && (op.outcome !== 'fail' || op.completed <= end))
    .map((op) => (op.completed <= end ? op : { ...op, ...open }));
}

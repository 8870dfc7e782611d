/**
 * Checks registers for linearizability. The checker ignores operations that failed, so if one took effect anyway, its
 * explanation blames a later read. This check also names such an operation.
 */
import { linearizable, register, type Check, type Operation, type Verdict, type Witness } from '../../../sim/index.ts';
import { describe, historyCheck, show } from './history-check.ts';

/** Maelstrom's checker ignores a rejected `cas` like any other failure. */
const AS_IN_MAELSTROM = { failedCasObserves: false };
/** Each indefinite operation can double the checker's search. */
const MAX_SUSPECTS = 6;
/** The errors of a `cas` that has been evaluated. Most histories have many. */
const REJECTED = /^(precondition-failed|key-does-not-exist)/;

const writtenBy = ({ f, input }: Operation): unknown => (f === 'cas' ? (input as unknown[])[1] : input);
const observedBy = ({ f, input, output }: Operation): unknown => (f === 'cas' ? (input as unknown[])[0] : output);

const asIndefinite = (op: Operation): Operation => ({
  ...op,
  outcome: 'info',
  output: undefined,
  completed: Number.MAX_SAFE_INTEGER,
});
const asSuccessful = (op: Operation): Operation => ({ ...op, outcome: 'ok', output: undefined });

/** Returns failed operations whose effects would make the history linearizable up to `culprit`, or none. */
function failuresBehind(culprit: Operation, operations: readonly Operation[]): readonly Operation[] {
  const prefix = operations.filter(({ key, invoked }) => key === culprit.key && invoked < culprit.completed);
  const explains = (suspects: readonly Operation[], assume: (op: Operation) => Operation): boolean => {
    const history = prefix.map((op) => {
      if (suspects.includes(op)) return assume(op);
      return op.outcome === 'ok' && op.completed > culprit.completed ? asIndefinite(op) : op;
    });
    return suspects.length > 0 && register(AS_IN_MAELSTROM).decide(history).status === 'held';
  };
  const latest = (some: readonly Operation[]): Operation[] => some.slice(-MAX_SUSPECTS);
  const fits = (op: Operation): boolean => writtenBy(op) === observedBy(culprit);
  const failed = prefix.filter(({ f, outcome }) => outcome === 'fail' && f !== 'read');
  const refused = failed.filter(({ error = '' }) => !REJECTED.test(error));
  let suspects = [...new Set([...latest(refused), ...latest(refused.filter(fits))])].sort((a, b) => a.id - b.id);
  if (explains(suspects, asIndefinite)) {
    for (const suspect of suspects) {
      const others = suspects.filter((op) => op !== suspect);
      if (explains(others, asIndefinite)) suspects = others;
    }
    return suspects;
  }
  // If a rejected cas could take effect at any later time, one would explain nearly every stale read. A node that
  // retries a cas and reports the second result has applied it before its reply.
  const retried = latest(failed.filter(fits)).findLast((op) => explains([op], asSuccessful));
  return retried === undefined ? [] : [retried];
}

function withFailures(verdict: Verdict, witness: Witness, failures: readonly Operation[]): Verdict {
  const texts = failures.map((op) => `${describe(op)} (value ${show(op.input)}, error ${op.error})`);
  const hint =
    `. This violation disappears if ${texts.join(' and ')} took effect despite the definite error. ` +
    'A node that cannot rule out an effect must reply with an indefinite error: code 0 or 13';
  const ids = failures.map(({ id }) => id);
  const operations = [...new Set([...witness.operations, ...ids])].sort((a, b) => a - b);
  const facts = { ...witness.facts, failedWithEffect: ids };
  return {
    ...verdict,
    message: verdict.message + hint,
    witness: { ...witness, sentence: witness.sentence + hint, operations, facts },
  };
}

export function registerCheck(): Check {
  const check = linearizable(register(AS_IN_MAELSTROM), { name: 'linearizable' });
  return historyCheck(check.name, check.promise, (view) => {
    const verdict = check.begin(view).finish();
    const { status, witness } = verdict;
    const culprit = view.operations[Number(witness?.facts?.['culprit'] ?? -1)];
    if (status !== 'violated' || witness === undefined || culprit === undefined) return verdict;
    const failures = failuresBehind(culprit, view.operations);
    return failures.length === 0 ? verdict : withFailures(verdict, witness, failures);
  });
}

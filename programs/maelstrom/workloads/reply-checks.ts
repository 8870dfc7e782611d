/** The checks that every workload has. */
import { unevaluated } from '../../../sim/base/diagnostics/undecided.ts';
import type { Check, Operation } from '../../../sim/index.ts';
import { plural } from '../../../sim/base/text.ts';
import { describe, held, historyCheck, violated, type Finding } from './history-check.ts';
import { FINAL_READ, MALFORMED } from './rpc.ts';

function checkReplies(operations: readonly Operation[]): Finding {
  const malformed = operations.filter(({ error }) => error?.startsWith(MALFORMED));
  const [first] = malformed;
  if (first !== undefined) {
    const count = malformed.length > 1 ? ` (${malformed.length} replies were malformed)` : '';
    return violated(MALFORMED, `${describe(first)} got a ${first.error}${count}`, [first]);
  }
  const count = operations.filter(({ outcome }) => outcome === 'ok').length;
  return count === 0 ? unevaluated('no operation succeeded') : held(plural(count, 'successful operation'));
}

/**
 * A node that rejects every write satisfies most guarantees, so such a run proves nothing. It is undecided and not a
 * violation, because a correct node may reject all of a few requests.
 */
function checkProgress(operations: readonly Operation[]): Finding {
  const kinds = new Map<string, { count: number; ok: number; last: Operation }>();
  for (const op of operations) {
    if (op.f === 'crash' || op.outcome === 'pending') continue;
    const f = op.f === FINAL_READ ? 'read' : op.f;
    const { count = 0, ok = 0 } = kinds.get(f) ?? {};
    kinds.set(f, { count: count + 1, ok: ok + (op.outcome === 'ok' ? 1 : 0), last: op });
  }
  if (kinds.size === 0) return unevaluated('no operation completed');
  for (const [f, { count, ok, last }] of kinds)
    if (ok === 0)
      return unevaluated(`no ${f} succeeded in ${plural(count, 'attempt')}; the last one got ${last.error}`);
  return held([...kinds].map(([f, { count, ok }]) => `${f} ${ok} of ${count}`).join(', '));
}

export const replyChecks = (): Check[] => [
  historyCheck(
    'replies are well-formed',
    'every reply has the type and the fields that the workload specifies',
    (view) => checkReplies(view.operations),
  ),
  historyCheck('each kind of operation succeeds', 'at least one operation of each kind succeeds', (view) =>
    checkProgress(view.operations),
  ),
];

/** Combinators that build a check from other checks. */
import { filterClients, withOperations, type Check, type NodeRef, type RunView } from '../../sim/index.ts';

/** Returns a check that ignores the operations of the given clients. */
export function withoutClients(clients: readonly NodeRef[], check: Check): Check {
  return filterClients((node) => !clients.some(({ id }) => id === node), check);
}

/** Returns a check that sees every `write` operation as a `do` operation. Use it for a component where both kinds of request have an effect. */
export function withWritesAsDo(check: Check): Check {
  const renamed = (view: RunView): RunView =>
    withOperations(view, (all) => all.map((op) => (op.f === 'write' ? { ...op, f: 'do' } : op)));
  return { ...check, begin: (view) => check.begin(renamed(view)) };
}

/** Combines two checks that have the same name and are evaluated at the end of a run. `check` is evaluated only if `precondition` holds. */
export const withPrecondition = (precondition: Check, check: Check): Check => ({
  ...check,
  begin(view) {
    const first = precondition.begin(view);
    const second = check.begin(view);
    return {
      finish() {
        const verdict = first.finish();
        if (verdict.status !== 'held') return verdict;
        const other = second.finish();
        const pending = (verdict.pending ?? 0) + (other.pending ?? 0);
        return pending === 0 ? other : { ...other, pending };
      },
    };
  },
});

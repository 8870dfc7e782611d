/** Checks of a document's promises that are made of other checks. */
import { filterClients, withOperations, type Check, type NodeRef, type RunView } from '../../sim/index.ts';

/** The check without the operations of these clients, to whom nothing was promised. */
export function withoutClients(clients: readonly NodeRef[], check: Check): Check {
  return filterClients((node) => !clients.some(({ id }) => id === node), check);
}

/** The check with each `write` as a `do`: for a part at which requests of both names have an effect. */
export function withWritesAsDo(check: Check): Check {
  const renamed = (view: RunView): RunView =>
    withOperations(view, (all) => all.map((op) => (op.f === 'write' ? { ...op, f: 'do' } : op)));
  return { ...check, begin: (view) => check.begin(renamed(view)) };
}

/** Two checks of one name that judge the end of a run, of which the second takes for granted what the first looks at. */
export const withPrecondition = (ground: Check, check: Check): Check => ({
  ...check,
  begin(view) {
    const [first, second] = [ground.begin(view), check.begin(view)];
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

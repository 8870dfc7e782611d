/** A helper for checks that are evaluated once, at the end of the run. */
import { withPending, type Check, type RunView, type Witness } from '../../sim/index.ts';

/**
 * The result of such a check: a violation with the operations that show it, the amount of pending work, no data to
 * evaluate, or `undefined` if it holds.
 */
export type FinalCheckResult =
  | (Pick<Witness, 'sentence'> & Partial<Pick<Witness, 'operations' | 'at' | 'nodes'>>)
  | { readonly pending: number; readonly done: number }
  | 'nothing to check'
  | undefined;

export const finalCheck = (name: string, promise: string, look: (view: RunView) => FinalCheckResult): Check => ({
  name,
  kind: 'history',
  promise,
  begin: (view) => ({
    finish() {
      const base = { check: name, kind: 'history' } as const;
      const found = look(view);
      if (found === undefined) return { ...base, status: 'held', message: promise };
      if (found === 'nothing to check') return { ...base, status: 'undecided', unjudged: true, message: found };
      if ('pending' in found)
        return withPending({ ...base, status: 'held', message: promise }, { ...found, isKnown: true });
      const witness = { at: view.end, operations: [], ...found };
      return { ...base, status: 'violated', message: found.sentence, witness };
    },
  }),
});

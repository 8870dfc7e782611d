/** A check that looks once, when the run is over. */
import { withPending, type Check, type RunView } from '../../sim/index.ts';

/** What is wrong, and which operations show it; or that there was nothing to look at; or that nothing is wrong but work is pending. */
export type Found =
  | { readonly sentence: string; readonly operations?: readonly number[] }
  | { readonly pending: number; readonly done: number }
  | 'nothing to judge'
  | undefined;

export const atEnd = (name: string, promise: string, look: (view: RunView) => Found): Check => ({
  name,
  kind: 'history',
  promise,
  begin: (view) => ({
    finish() {
      const base = { check: name, kind: 'history' } as const;
      const found = look(view);
      if (found === undefined) return { ...base, status: 'held', message: promise };
      if (found === 'nothing to judge') return { ...base, status: 'undecided', unjudged: true, message: found };
      if ('pending' in found)
        return withPending({ ...base, status: 'held', message: promise }, { ...found, isKnown: true });
      const { sentence, operations = [] } = found;
      return { ...base, status: 'violated', message: sentence, witness: { sentence, at: view.end, operations } };
    },
  }),
});

/** A check that looks once, when the run is over. */
import type { Check, RunView } from '../../sim/index.ts';

/** What is wrong, and which operations show it; or that there was nothing to look at. */
export type Found =
  | { readonly sentence: string; readonly operations?: readonly number[] }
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
      const { sentence, operations = [] } = found;
      return { ...base, status: 'violated', message: sentence, witness: { sentence, at: view.end, operations } };
    },
  }),
});

/** A combinator that builds a check from two others. */
import type { Check } from '../../sim/index.ts';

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

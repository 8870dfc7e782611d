/** Hides the faults of unrelated components from a check, so that they move none of its deadlines. */
import type { Check, NodeRef, RunView } from '../../sim/index.ts';
import { faultsOn, SPAN_FIELDS, type FaultSpan } from '../observation/fault-span.ts';

/** Returns a check that sees only the faults on these nodes and their links. If there is none, recovery counts from the others. */
export const forFaultsOn = (nodes: readonly NodeRef[], check: Check): Check => ({
  ...check,
  begin(view) {
    let all: RunView['faults'] | undefined;
    let related: FaultSpan = view;
    // A pilot run knows its faults late.
    function span(): FaultSpan {
      if (all !== view.faults) related = faultsOn(nodes, view);
      all = view.faults;
      return related;
    }
    const fields = SPAN_FIELDS.map((field) => [
      field,
      { get: () => (span().faults.length > 0 ? span() : view)[field] },
    ]);
    const rules = view.steadyState;
    const steadyState: RunView['steadyState'] = rules && {
      judge: (verdict, evidence) => rules.judge(verdict, evidence, span().faults),
      lasting: rules.lasting.bind(rules),
      judgeMetric: rules.judgeMetric.bind(rules),
    };
    return check.begin(
      Object.create(view, { ...Object.fromEntries(fields), steadyState: { value: steadyState } }) as RunView,
    );
  },
});

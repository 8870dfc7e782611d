/** The part of the search worker that runs an order search. */
import {
  exhaustive,
  parseSchedule,
  pct,
  randomOrder,
  searchOrders,
  type Scenario,
  type Strategy,
} from '../../../sim/index.ts';
import { messageOf } from '../../../harness/host/error-location.ts';
import { writeAtomically } from '../../../harness/host/files.ts';
import type { OrderResult, OrderRequest, SearchSetting } from '../base/search-task.ts';
import type { StrategyChoice } from '../../../harness/pages/file-names.ts';

function strategyOf(choice: StrategyChoice): Strategy {
  switch (choice.kind) {
    case 'random':
      return randomOrder(choice.options);
    case 'pct':
      return pct(choice.options);
    case 'exhaustive':
      return exhaustive(choice.options);
  }
}

export function runOrderSearch(
  scenario: Scenario,
  { seed, params }: SearchSetting,
  { strategy, rules, faults, liveness, minimiseRuns, bail, counters, keep }: OrderRequest,
  stop: () => boolean,
): OrderResult {
  const shown = new Float64Array(counters);
  const violated = new Set<string>();
  const options = { seed, params, rules, safetyOnly: !liveness, minimiseRuns, bail, errorText: messageOf };
  const planned = faults === undefined ? {} : { faults: parseSchedule(faults) };
  const orders = searchOrders(scenario, strategyOf(strategy), { ...options, ...planned }, stop);
  let virtualTime = 0;
  let events = 0;
  let kept = 0;
  for (;;) {
    const step = orders.next();
    if (step.done === true) return { summary: step.value, virtualTime, events };
    virtualTime += step.value.virtualTime;
    events += step.value.events;
    for (const property of step.value.violated) violated.add(property);
    for (const { repro } of step.value.found ?? []) {
      kept++;
      if (repro !== undefined)
        writeAtomically(
          `${keep.path}-${kept}.repro.json`,
          `${JSON.stringify({ ...repro, ...keep.source }, null, 2)}\n`,
        );
    }
    shown.set([step.value.index + 1, virtualTime, violated.size]);
  }
}

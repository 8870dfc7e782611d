/** Storms evaluate no SLO, and most of their events are requests and retries. At a lower load, each event finds more failures. */
import { loadSteps } from '../components/clients.ts';
import type { Design, Values } from '../core/design.ts';
import { peakRate, scaledText } from '../core/rate-schedule.ts';
import { typedComponents } from '../language/topology.ts';
import { formatParam } from '../language/field-address.ts';

const SHARE = 1 / 4;
/** With fewer requests per second, a short fault would seldom meet one. */
const MIN_RATE = 5;

/** Returns the parameters that lower the rates of the busy client groups, if there are any. */
export function stormLoadOf(design: Design): Values | undefined {
  const params = typedComponents(design).flatMap((one) => {
    const steps = one.type.clients === undefined ? [] : loadSteps(one);
    if (peakRate(steps) * SHARE < MIN_RATE) return [];
    const rate = scaledText(steps, SHARE);
    return [[formatParam({ part: one.name }, 'rate'), steps.length === 1 ? rate.slice(1, -1) : rate]];
  });
  return params.length === 0 ? undefined : Object.fromEntries(params);
}

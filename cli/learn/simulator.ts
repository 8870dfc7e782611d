/**
 * Runs designs for a prediction.
 *
 * Every idle slot of a worker polls its queue, so `concurrency: unlimited` would cost far more than the load does. A run
 * therefore gets fewer slots, and is repeated with more if all of them were ever in use.
 */
import { CONCURRENCY, INBOX, SOURCE_QUEUE } from '../../design/components/workers.ts';
import { isSet, valueOf } from '../../design/core/field.ts';
import type { ComponentDesign, Design } from '../../design/core/design.ts';
import { scenarioOf, type CustomComponent } from '../../design/index.ts';
import type { Simulate } from '../../learn/predict/measurement.ts';
import { componentsByNode } from '../../reports/base/components.ts';
import { run } from '../../sim/index.ts';
import { measure } from './measure.ts';
import type { JobContext } from '../host/job-context.ts';

const TRAFFIC = { latency: true, latencyBy: 'endpoint' };
const FIRST_SLOTS = 16;
const GROWTH = 4;

/** `custom` has the design's custom component types. */
export function simulator(
  custom: Readonly<Record<string, CustomComponent>> = {},
  watch?: JobContext['watch'],
): Simulate {
  const slots = new Map<string, number>();
  const slotsOf = ({ name }: ComponentDesign): number => slots.get(name) ?? FIRST_SLOTS;
  const isReduced = (part: ComponentDesign): boolean =>
    part.is === 'workers' &&
    isSet(part, SOURCE_QUEUE) &&
    !isSet(part, INBOX) &&
    valueOf(part, CONCURRENCY) > slotsOf(part);
  const reduced = (part: ComponentDesign): ComponentDesign =>
    isReduced(part) ? { ...part, values: { ...part.values, [CONCURRENCY.key]: slotsOf(part) } } : part;
  return (design: Design, seed) => {
    for (;;) {
      // A prediction does not report checks, and some are expensive.
      const scenario = scenarioOf(
        { ...design, components: design.components.map(reduced), checks: [], broken: [] },
        custom,
      );
      const result = run(watch?.(scenario) ?? scenario, { seed, traffic: TRAFFIC, history: 'auto' });
      const workers = design.components.filter(isReduced);
      const busy = result.metrics.gauges.filter(({ name }) => name === 'concurrency.busy');
      const short = workers.filter((part) =>
        busy.some(({ scope, max }) => componentsByNode(result).get(scope)?.name === part.name && max >= slotsOf(part)),
      );
      if (short.length === 0)
        return measure(design, result, new Map(workers.map((part) => [part.name, valueOf(part, CONCURRENCY)])));
      for (const part of short) slots.set(part.name, slotsOf(part) * GROWTH);
    }
  };
}

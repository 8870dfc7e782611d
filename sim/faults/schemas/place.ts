/** The schemas of faults that affect many nodes. */
import * as v from 'valibot';
import { ms, s } from '../../base/time.ts';
import { duration, factor, nameOf, nodeList, period, rule, timed } from './fields.ts';

const mode = v.optional(v.picklist(['crash', 'isolate'], '"crash" or "isolate"'), 'crash');

const zoneOutage = v.strictObject({
  kind: v.literal('zone-outage'),
  ...timed,
  zone: nameOf('zone'),
  region: v.optional(nameOf('region')),
  mode,
});

const regionOutage = v.strictObject({ kind: v.literal('region-outage'), ...timed, region: nameOf('region'), mode });

const correlated = v.pipe(
  v.strictObject({
    kind: v.literal('correlated'),
    ...timed,
    nodes: nodeList,
    mode: v.optional(v.picklist(['crash', 'pause'], '"crash" or "pause"'), 'crash'),
    stagger: v.optional(duration, 0),
  }),
  rule((fault) =>
    fault.for !== undefined && fault.stagger * (fault.nodes.length - 1) >= fault.for
      ? { at: ['stagger'], expected: 'a duration short enough that the last node is affected before the fault ends' }
      : undefined,
  ),
);

const noisyNeighbour = v.strictObject({
  kind: v.literal('noisy-neighbour'),
  ...timed,
  nodes: nodeList,
  factor,
  busy: v.optional(period, ms(200)),
  quiet: v.optional(period, s(1)),
});

const breakdowns = v.strictObject({
  kind: v.literal('breakdowns'),
  ...timed,
  nodes: nodeList,
  mtbf: period,
  mttr: period,
  together: v.optional(v.boolean('true or false'), false),
});

export const placeFaults = [zoneOutage, regionOutage, correlated, noisyNeighbour, breakdowns] as const;

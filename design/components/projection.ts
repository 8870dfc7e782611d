/** The `projection` component. */
import { ms, type Micros } from '../../sim/index.ts';
import { latestValues } from '../../models/event-sourcing/latest-values.ts';
import { ASKED } from '../../models/event-sourcing/stored-event.ts';
import { projectedEvents } from '../observation/state-readers.ts';
import { field, valueOf } from '../core/field.ts';
import { MAX_DURATION } from '../core/limits.ts';
import { none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { duration, oneOf } from '../core/value-types.ts';
import { serviceTimeField, SOURCE_TIMEOUT, sourceField } from '../framework/standard-fields.ts';
import { linearizabilityCheck } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { asNode, refOf } from '../framework/site.ts';

const SOURCE = sourceField('The event store that the projection is built from.', 'event store');
const GAPS = field(
  'gaps',
  oneOf(term('tracked', { key: 'remembered' }), 'skipped'),
  'How sequence numbers of uncommitted events are treated. With `skipped`, an event that commits late is missed.',
  { default: 'tracked' },
);
const EVENT_TIME = serviceTimeField('The CPU time of one event.', '20us');
const LAG = field('lag', duration, 'The least time from an event to its application, as behind a poller or a broker.', {
  absent: '100ms, or none with `gaps: skipped`, because it would hide the gaps',
  synonyms: ['delay'],
  limit: MAX_DURATION,
  keywords: none(0),
});

const lagOf = (projection: Component): Micros =>
  valueOf(projection, LAG) ?? (valueOf(projection, GAPS) === 'skipped' ? 0 : ms(100));

export const PROJECTION: ComponentType = {
  ...term('projection', { synonyms: ['read model'] }),
  description: 'A CQRS read model that serves the latest value of each key in an event store. It rejects writes.',
  fields: [SOURCE, SOURCE_TIMEOUT, GAPS, EVENT_TIME, LAG],
  consumes: SOURCE,
  lag: (component, topology) => ({ from: [refOf(topology, valueOf(component, SOURCE))] }),
  holding(subject) {
    const { component, use } = subject;
    const store = refOf(subject, valueOf(component, SOURCE));
    const effects = use({ projectedEvents }).projectedEvents(refOf(subject, component.name), store);
    return { unit: 'effects', nodes: [store], effects, keepers: [store] };
  },
  backlog: (component, context) => ({
    kind: 'reactor',
    node: refOf(context, component.name),
    store: refOf(context, valueOf(component, SOURCE)),
    type: ASKED,
  }),
  storesValues: true,
  checks: {
    reads: linearizabilityCheck((subject) => ({ writtenAt: [refOf(subject, valueOf(subject.component, SOURCE))] })),
  },
  build: (component, site) =>
    asNode({
      actor: site.use({ latestValues }).latestValues({
        store: refOf(site, valueOf(component, SOURCE)),
        gaps: valueOf(component, GAPS),
        serviceTime: valueOf(component, EVENT_TIME),
        timeout: valueOf(component, SOURCE_TIMEOUT),
        ...(lagOf(component) > 0 && { lag: lagOf(component) }),
      }),
    }),
};

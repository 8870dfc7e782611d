/** The `event handler` component. */
import { reactor } from '../../models/event-sourcing/reactor.ts';
import { field, valueOf } from '../core/field.ts';
import { ABSENT } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { anyText, oneOf } from '../core/value-types.ts';
import { CALL_OPTIONS, downstreamCalls } from '../framework/calls.ts';
import {
  concurrencyField,
  CORES,
  cpuOf,
  serviceTimeField,
  SOURCE_TIMEOUT,
  sourceField,
} from '../framework/standard-fields.ts';
import type { ComponentType } from '../framework/component-type.ts';
import type { Hop, Routes } from '../framework/routes.ts';
import { asNode, defined, refOf } from '../framework/site.ts';

/** The type of the event that an event store records for a request. */
export const REQUEST_EVENT = 'asked';

const SOURCE = sourceField('The event store to subscribe to.', 'event store');
const EVENT_TYPE = field(
  'event type',
  anyText,
  'The type of the events to handle. The event store records requests with the type `asked`.',
  {
    default: REQUEST_EVENT,
    key: 'reacts to',
  },
);
const EMITS = field('emits', anyText, 'The type of the event that is appended to the store after each handled event.', {
  absent: 'none',
  key: 'appends',
  keywords: { none: ABSENT, 'no event': ABSENT },
});
const CHECKPOINT = field(
  'checkpoint',
  oneOf(term('after', { key: 'afterwards' }), term('before', { key: 'first' })),
  'Whether the position is saved after an event is handled (at-least-once) or before (at-most-once).',
  { default: 'after', key: 'remembers' },
);
const CONCURRENCY = concurrencyField('The number of events that are handled at the same time.', 20);
const EVENT_TIME = serviceTimeField('The CPU time of one event.');

/** Returns the consumers of an event store that receive events of the given type. Projections receive the events of requests. */
export const subscribersOf = (routes: Routes, store: string, type: string | undefined): readonly Hop[] =>
  routes
    .consumersOf(store)
    .filter((consumer) => valueOf(consumer, EVENT_TYPE) === type)
    .map((consumer) => [consumer, '']);

export const EVENT_HANDLER: ComponentType = {
  ...term('event handler', { key: 'reactor' }),
  description: 'Subscribes to an event store and makes its calls for each event of one type.',
  fields: [SOURCE, SOURCE_TIMEOUT, EVENT_TYPE, EMITS, CHECKPOINT, CONCURRENCY, EVENT_TIME, CORES],
  calls: { options: CALL_OPTIONS },
  notCallable: 'call the event store that it subscribes to',
  consumes: SOURCE,
  lag: (component, topology) => ({
    from: [refOf(topology, valueOf(component, SOURCE))],
    type: valueOf(component, EVENT_TYPE),
  }),
  dropsEndpoint: true,
  forward: (component, routes, usual) => [
    ...usual,
    ...subscribersOf(routes, valueOf(component, SOURCE), valueOf(component, EMITS)),
  ],
  handover: (component, context) => ({
    by: 'events',
    from: [refOf(context, valueOf(component, SOURCE))],
    handler: refOf(context, component.name),
    type: valueOf(component, EVENT_TYPE),
  }),
  backlog: (component, context) => ({
    kind: 'reactor',
    node: refOf(context, component.name),
    store: refOf(context, valueOf(component, SOURCE)),
    type: valueOf(component, EVENT_TYPE),
  }),
  ignoresClocks: ['wall'],
  build(component, site) {
    const reaction = {
      serviceTime: valueOf(component, EVENT_TIME),
      calls: downstreamCalls(component.calls, site),
      ...defined({ appends: valueOf(component, EMITS) }),
    };
    return asNode({
      ...cpuOf(component),
      actor: site.use({ reactor }).reactor({
        store: refOf(site, valueOf(component, SOURCE)),
        reactions: { [valueOf(component, EVENT_TYPE)]: reaction },
        checkpoint: valueOf(component, CHECKPOINT),
        concurrency: valueOf(component, CONCURRENCY),
        timeout: valueOf(component, SOURCE_TIMEOUT),
      }),
    });
  },
};

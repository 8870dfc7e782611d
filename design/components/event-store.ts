/** The `event store` component. */
import { eventStore } from '../../models/event-sourcing/event-store.ts';
import { storedEvents } from '../observation/state-readers.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { oneOf } from '../core/value-types.ts';
import { IN_LEDGER, linearizabilityCheck } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { tableHolding } from '../framework/holdings.ts';
import { asNode, refOf } from '../framework/site.ts';
import { REQUEST_EVENT, subscribersOf } from './event-handler.ts';

const SEQUENCE_NUMBERS = field(
  'sequence numbers',
  oneOf('at insert', 'at commit'),
  'When an event gets its global position. With `at insert`, as in a SQL table, positions can become visible out of order.',
  { default: 'at insert', key: 'numbered' },
);

export const EVENT_STORE: ComponentType = {
  ...term('event store'),
  description:
    'An append-only store for event sourcing. It records each request as an event of the type `asked`, once for each idempotency key.',
  fields: [SEQUENCE_NUMBERS],
  buffers: true,
  forward: ({ name }, routes) => subscribersOf(routes, name, REQUEST_EVENT),
  holding: (subject) => ({
    ...tableHolding(subject, () => subject.use({ storedEvents }).storedEvents(refOf(subject, subject.component.name))),
    log: true,
  }),
  checks: { writes: { ...IN_LEDGER, sharesTitle: true }, reads: linearizabilityCheck() },
  build: (component, site) =>
    asNode({
      actor: site
        .use({ eventStore })
        .eventStore({ numbered: valueOf(component, SEQUENCE_NUMBERS) === 'at commit' ? 'at-commit' : 'at-insert' }),
    }),
};

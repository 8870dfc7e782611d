/** The `webhook receiver` component. */
import { webhookReceiver } from '../../models/webhooks/webhook-receiver.ts';
import { receivedWebhooks } from '../observation/state-readers.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { oneOf, yesOrNo } from '../core/value-types.ts';
import { CORES, cpuOf, serviceTimeField } from '../framework/standard-fields.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { asNode, refOf } from '../framework/site.ts';

const ACK = field(
  'ack',
  oneOf(term('after storing', { key: 'when stored' }), term('immediately', { key: 'at once' })),
  'When the receiver acknowledges an event. With `immediately`, a crash can lose an acknowledged event.',
  { default: 'after storing', key: 'answers' },
);
const INBOX = field(
  'inbox',
  yesOrNo,
  'Whether the receiver deduplicates events, so that a redelivery has no second effect.',
  {
    default: 'no',
    synonyms: ['idempotent'],
  },
);
const EVENT_TIME = serviceTimeField('The CPU time of one event.');

export const WEBHOOK_RECEIVER: ComponentType = {
  ...term('webhook receiver', { key: 'endpoint' }),
  description: 'An endpoint that receives webhooks. Each event has one side effect.',
  fields: [ACK, INBOX, EVENT_TIME, CORES],
  hasEffects: true,
  holding: (subject) =>
    effectHolding(subject, ({ component, use }) =>
      use({ receivedWebhooks }).receivedWebhooks(refOf(subject, component.name)),
    ),
  checks: { effects: IN_LEDGER },
  backlog: ({ name }, context) => ({ kind: 'endpoint', node: refOf(context, name) }),
  ignoresClocks: ['monotonic'],
  build: (component, site) =>
    asNode({
      ...cpuOf(component),
      actor: site.use({ webhookReceiver }).webhookReceiver({
        stores: valueOf(component, ACK) === 'at once' ? 'after-answering' : 'before-answering',
        idempotent: valueOf(component, INBOX),
        serviceTime: valueOf(component, EVENT_TIME),
      }),
    }),
};

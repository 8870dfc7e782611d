/** The `payment service` component. */
import { payments } from '../../models/applications/payments.ts';
import { charges } from '../observation/state-readers.ts';
import { field, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { oneOf } from '../core/value-types.ts';
import { serviceTimeField } from '../framework/standard-fields.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { asNode, refOf } from '../framework/site.ts';

const CHARGE_TIME = serviceTimeField('The time that one charge takes.');
const IDEMPOTENCY_KEYS = field(
  'idempotency keys',
  oneOf('durable', 'ignored'),
  'Whether the service stores idempotency keys. If it ignores them, a retry is charged again.',
  { default: 'ignored', key: 'keys' },
);

/** A payment provider processes many charges in parallel. */
const PARALLEL_CHARGES = 1_000;

export const PAYMENT_SERVICE: ComponentType = {
  ...term('payment service', { key: 'payments' }),
  description: 'An external payment provider that makes one charge for each request.',
  fields: [CHARGE_TIME, IDEMPOTENCY_KEYS],
  hasEffects: true,
  isManaged: () => true,
  holding: (subject) =>
    effectHolding(subject, ({ component, use }) => use({ charges }).charges(refOf(subject, component.name)), {
      perRequest: true,
    }),
  checks: { payments: IN_LEDGER },
  ignoresClocks: ['wall', 'monotonic'],
  build: (component, site) =>
    asNode({
      cpu: { servers: PARALLEL_CHARGES },
      actor: site
        .use({ payments })
        .payments({ keys: valueOf(component, IDEMPOTENCY_KEYS), serviceTime: valueOf(component, CHARGE_TIME) }),
    }),
};

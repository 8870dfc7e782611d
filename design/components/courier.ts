/** The `courier` component. */
import { courier } from '../../models/applications/courier.ts';
import { courierDeliveries } from '../observation/state-readers.ts';
import { valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { CORES, cpuOf, SERVICE_TIME } from '../framework/standard-fields.ts';
import { IN_LEDGER } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { deduplicationField, withDeduplication } from '../framework/deduplication.ts';
import { asNode, refOf } from '../framework/site.ts';

const DEDUPLICATION = deduplicationField(
  'Whether requests with the same idempotency key are sent once. With `no`, as with SMTP, a retry or a redelivered job sends again.',
);

export const COURIER: ComponentType = {
  ...term('courier', { synonyms: ['mailer'] }),
  description: 'A delivery service that sends a parcel or an email for each request.',
  fields: [DEDUPLICATION, SERVICE_TIME, CORES],
  hasEffects: true,
  holding: (subject) =>
    effectHolding(subject, ({ component, use }) =>
      use({ courierDeliveries }).courierDeliveries(refOf(subject, component.name)),
    ),
  checks: { effects: IN_LEDGER },
  ignoresClocks: ['monotonic'],
  isManaged: () => true,
  build: (component, site) =>
    asNode({
      ...cpuOf(component),
      actor: withDeduplication(
        site.use({ courier }).courier({ serviceTime: valueOf(component, SERVICE_TIME) }),
        component,
        site,
      ),
    }),
};

/** The `courier` component. */
import { courier } from '../../models/applications/courier.ts';
import { courierDeliveries } from '../checks/state-readers.ts';
import { valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { CORES, cpuOf, SERVICE_TIME } from '../framework/standard-fields.ts';
import { exactlyOnceCheck } from '../framework/component-checks.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { asNode, refOf } from '../framework/site.ts';

export const COURIER: ComponentType = {
  ...term('courier', { synonyms: ['mailer'] }),
  description: 'A delivery service that sends a parcel or an email for each request.',
  fields: [SERVICE_TIME, CORES],
  hasEffects: true,
  checks: {
    effects: exactlyOnceCheck((subject) =>
      subject.use({ courierDeliveries }).courierDeliveries(refOf(subject, subject.component.name)),
    ),
  },
  ignoresClocks: ['monotonic'],
  build: (component, site) =>
    asNode({
      ...cpuOf(component),
      actor: site.use({ courier }).courier({ serviceTime: valueOf(component, SERVICE_TIME) }),
    }),
};

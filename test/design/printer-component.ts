/** A component type that registry.test.ts adds to the language. */
import { courier } from '../../models/index.ts';
import { courierDeliveries } from '../../design/observation/state-readers.ts';
import { field, valueOf } from '../../design/core/field.ts';
import { term } from '../../design/core/terms.ts';
import { distribution } from '../../design/core/value-types.ts';
import { IN_LEDGER } from '../../design/framework/component-checks.ts';
import { effectHolding } from '../../design/framework/holdings.ts';
import type { ComponentType } from '../../design/framework/component-type.ts';
import { asNode, refOf } from '../../design/framework/site.ts';

const PRINT_TIME = field('print time', distribution, 'The time that one letter takes.', { default: '1ms' });

export const PRINTER: ComponentType = {
  ...term('printer', { synonyms: ['plotter'] }),
  description: 'Prints one letter for each request.',
  fields: [PRINT_TIME],
  hasEffects: true,
  holding: (subject) =>
    effectHolding(subject, ({ component, use }) =>
      use({ courierDeliveries }).courierDeliveries(refOf(subject, component.name)),
    ),
  checks: { effects: IN_LEDGER },
  build: (component, site) =>
    asNode({ actor: site.use({ courier }).courier({ serviceTime: valueOf(component, PRINT_TIME) }) }),
};

/** The `warehouse` component. */
import { warehouse } from '../../models/applications/warehouse.ts';
import { field, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count } from '../core/value-types.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { deduplicationField, withDeduplication } from '../framework/deduplication.ts';
import { effectHolding } from '../framework/holdings.ts';
import { asNode, refOf } from '../framework/site.ts';
import { soldItems } from '../observation/state-readers.ts';

const STOCK = field('stock', count, 'The number of items at the start of the run.', {
  isRequired: true,
  keywords: unlimited(LIMITS.freeCount),
  limit: upTo(LIMITS.freeCount),
});

const DEDUPLICATION = deduplicationField(
  'Whether requests with the same idempotency key buy one item. With `no`, a retry buys another.',
);

export const WAREHOUSE: ComponentType = {
  ...term('warehouse'),
  description:
    'An inventory service. A read returns the remaining stock, and every other request buys one item until none is left.',
  fields: [STOCK, DEDUPLICATION],
  hasEffects: true,
  hasReserve: (component) => valueOf(component, STOCK) < LIMITS.freeCount,
  holding: (subject) =>
    effectHolding(subject, ({ component, use }) => use({ soldItems }).soldItems(refOf(subject, component.name))),
  ignoresClocks: ['monotonic'],
  build: (component, site) =>
    asNode({
      actor: withDeduplication(
        site.use({ warehouse }).warehouse({ stock: valueOf(component, STOCK) }),
        component,
        site,
      ),
    }),
};

/** A component applies every request that arrives, even a retry, unless the design or its product says that it deduplicates. */
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { withoutDeduplication } from '../../models/storage/without-deduplication.ts';
import type { Actor } from '../../sim/index.ts';
import { field, valueOf, type Field } from '../core/field.ts';
import { yesOrNo } from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import type { Site } from './site.ts';

export const deduplicationField = (description: string): Field<boolean> =>
  field('deduplication', yesOrNo, description, { default: 'no' });

export const STORE_DEDUPLICATION = deduplicationField(
  'Whether a write is ignored if its idempotency key has been seen. With `no`, a retry is applied again, and can overwrite a later write.',
);

/** Tells the checks of a store how it treats retries. A type without the field always deduplicates. */
export const retryHandlingOf = ({ component }: { readonly component: Component }): { readonly appliesRetries?: true } =>
  component.type.fields.some(({ key }) => key === STORE_DEDUPLICATION.key) && !valueOf(component, STORE_DEDUPLICATION)
    ? { appliesRetries: true }
    : {};

/** Applies the component's `deduplication` field to an actor that deduplicates by itself. */
export function withDeduplication(actor: object, component: Component, site: Site): Actor<unknown, ComponentProtocol> {
  const own = actor as Actor<unknown, ComponentProtocol>;
  return valueOf(component, STORE_DEDUPLICATION) ? own : site.use({ withoutDeduplication }).withoutDeduplication(own);
}

/** The `card ledger` component. */
import { cardMerchant } from '../../models/applications/card-merchant.ts';
import { valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { onlyCall } from '../framework/calls.ts';
import { timeoutField } from '../framework/standard-fields.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { asNode, refOf } from '../framework/site.ts';

const TIMEOUT = timeoutField('The maximum time to wait for each request to the provider.');

export const CARD_LEDGER: ComponentType = {
  ...term('card ledger'),
  description: 'Takes a card payment for each idempotency key through one card provider, and posts it to a ledger.',
  fields: [TIMEOUT],
  calls: { count: 'exactly one', only: ['card provider'], options: [] },
  hasEffects: true,
  holding: effectHolding,
  build: (component, site) =>
    asNode({
      actor: site.use({ cardMerchant }).cardMerchant({
        provider: refOf(site, onlyCall(component).to),
        concurrentDuplicates: 'wait',
        timeout: valueOf(component, TIMEOUT),
      }),
    }),
};

/** The `webhook sender` component. */
import { webhookSender } from '../../models/webhooks/webhook-sender.ts';
import { field, givenValue, isSet, valueOf } from '../core/field.ts';
import { term } from '../core/terms.ts';
import { yesOrNo, type BreakerRule } from '../core/value-types.ts';
import { CIRCUIT_BREAKER } from '../framework/call-fields.ts';
import { BACKOFF, backoffOf, CALL_TIMEOUT, onlyCall, RETRIES } from '../framework/calls.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { handoverByCalls } from '../framework/holdings.ts';
import { asNode, defined, refOf, refOrRefs } from '../framework/site.ts';
import { pathToCall, problemIf } from '../framework/validation.ts';

const ORDERED = field('ordered', yesOrNo, 'Whether events with the same key are delivered in order.', {
  default: 'no',
});

/** The number of retries if the call sets `backoff` but not `retries`. */
const DEFAULT_RETRIES = 15;

export const WEBHOOK_SENDER: ComponentType = {
  ...term('webhook sender', { key: 'webhooks' }),
  description:
    'Stores each request as an event, once for each idempotency key, and delivers it to one component. Unless the call says otherwise, it waits for 5s and retries 15 times, at intervals from 1s to 1h. It ignores reads.',
  fields: [ORDERED],
  calls: { count: 'exactly one', options: [CALL_TIMEOUT, RETRIES, BACKOFF, CIRCUIT_BREAKER] },
  buffers: true,
  dropsEndpoint: true,
  handover: handoverByCalls,
  lag: ({ name }, topology) => ({ from: [refOf(topology, name)] }),
  backlog: ({ name }, context) => ({ kind: 'webhooks', node: refOf(context, name) }),
  validate: (component, design) =>
    component.calls.flatMap((call) =>
      problemIf(
        design.valuesOf(component, CIRCUIT_BREAKER, call).some((rule) => !('failures' in rule)),
        `${pathToCall(component, call)}.${CIRCUIT_BREAKER.key}`,
        'a webhook sender counts consecutive failures; expected a rule such as `opens after 5 failures for 5s`',
      ),
    ),
  build(component, site) {
    const call = onlyCall(component);
    const breaker = valueOf(call, CIRCUIT_BREAKER) as BreakerRule | undefined;
    const setsRetries = isSet(call, RETRIES) || isSet(call, BACKOFF);
    const isReceiver = site.components.get(call.to)?.type.name === 'webhook receiver';
    return asNode({
      actor: site.use({ webhookSender }).webhookSender({
        endpoint: refOrRefs(site, call.to),
        ...(isReceiver ? {} : { useAsk: true }),
        ...(setsRetries ? { retry: backoffOf(call, site, givenValue(call, RETRIES) ?? DEFAULT_RETRIES) } : {}),
        ...defined({ timeout: givenValue(call, CALL_TIMEOUT) }),
        ordered: valueOf(component, ORDERED),
        ...(breaker === undefined ? {} : { disableAfter: breaker.failures, probeEvery: breaker.openFor }),
      }),
    });
  },
};

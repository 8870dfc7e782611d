/**
 * Webhooks with retries, modelled on Stripe's. `webhookSender` accepts events and calls an endpoint until it responds,
 * optionally in order, and disables an endpoint that keeps failing. `webhookReceiver` is the endpoint.
 *
 * An accepted event is delivered at least once, unless its attempts run out. It takes effect exactly once if the
 * receiver stores it before responding. Signatures are not modelled; only the signed timestamp is checked.
 *
 * @module orrery/models/webhooks
 */
export { webhookReceiver, type WebhookReceiverOptions, type WebhookReceiverState } from './webhook-receiver.ts';
export { webhookSender, type WebhookSenderOptions, type WebhookSenderState } from './webhook-sender.ts';
export type { WebhookCall, WebhookProtocol } from './webhook-protocol.ts';

/** A webhook request from a sender to an endpoint. */
import type { ComponentProtocol } from '../base/component-request.ts';

/** One attempt to deliver an event. */
export interface WebhookCall {
  /** The id of the event. It is the same in every attempt, so the receiver uses it as an idempotency key. */
  readonly id: string;
  /** The key of the entity that the event is about. */
  readonly key: string;
  readonly body: unknown;
  /**
   * The time at which this attempt was signed, on the sender's wall clock. The receiver rejects old requests to prevent
   * replays.
   */
  readonly signedAt: number;
}

/**
 * The messages of a webhook endpoint. A generic `ask` request counts as an event with its idempotency key as the id,
 * signed on arrival.
 */
export interface WebhookProtocol extends ComponentProtocol {
  /** Delivers an event. A response acknowledges it. Rejects with `too-old` if the signature has expired. */
  deliver(call: WebhookCall): void;
}

/** What a sender of webhooks says to an endpoint. */
import type { ComponentProtocol } from '../base/component-request.ts';

export interface WebhookCall {
  /** The same in every attempt: by it the receiver knows a repeat. */
  readonly id: string;
  /** What the event is about. */
  readonly key: string;
  readonly body: unknown;
  /** When this attempt was signed, by the sender's wall clock: an old call that somebody has kept is refused. */
  readonly signedAt: number;
}

/** What is asked by `ask` is an event under the operation's name, and signed when it comes. */
export interface WebhookProtocol extends ComponentProtocol {
  /** An answer means that the receiver has it. Refused as `too-old`. */
  deliver(call: WebhookCall): void;
}

/** The protocol of a work queue. */
import type { ComponentProtocol, ComponentRequest } from '../base/component-request.ts';
import type { Delivered } from './queue-state.ts';

/** The messages of a work queue. */
export interface QueueProtocol extends ComponentProtocol {
  /**
   * Enqueues a message. Publishing the same id again succeeds and has no effect. Rejects with `queue-full`, or with
   * `group-priority` if the message has both a group and a priority.
   */
  publish(request: PublishRequest): void;
  /** Returns the next message, or undefined if none arrives within `wait` µs. */
  receive(request: ReceiveRequest): Delivered | undefined;
  /**
   * Marks a message as processed. Rejects with `expired` if the message was redelivered or, in a message group, if its
   * visibility timeout has expired.
   */
  acknowledge(request: { readonly id: string; readonly receipt: number }): void;
  /** Restarts the visibility timeout of a delivery, unless it has already expired. This is a one-way message. */
  extend(request: { readonly id: string; readonly receipt: number }): void;
}

/** The message by which an autoscaler observes a work queue. */
export interface QueueDepthProtocol {
  /** Returns the number of messages that are waiting or in progress. */
  depth(request: object): number;
}

/** The fields of an `ask` request that are passed on to workers. `operation` is absent if it is the message id. */
export type MessageBody = Pick<ComponentRequest, 'op' | 'operation' | 'key' | 'value' | 'endpoint' | 'priority'>;

export interface PublishRequest {
  readonly id: string;
  readonly body: unknown;
  /**
   * Whether `id` is the idempotency key of a request. A queue without `deduplication` then treats it like that of an `ask`.
   * @defaultValue `false`
   */
  readonly isRequest?: boolean;
  /**
   * The priority; higher values are delivered first.
   * @defaultValue `0`
   */
  readonly priority?: number;
  /**
   * The message group. Messages of the same group are delivered in FIFO order.
   * @defaultValue No group.
   */
  readonly group?: string;
}

export interface ReceiveRequest {
  readonly consumer: string;
  readonly wait: number;
  /**
   * The request keys that the consumer prefers, most preferred first. Message groups keep their order.
   * @defaultValue No preference.
   */
  readonly prefers?: readonly string[];
  /**
   * Makes the request idempotent. `session` identifies a sequential receiver, and `seq` increases with each of its
   * requests. A repeated request gets the same response, and an older one gets no message.
   * @defaultValue Every request is independent.
   */
  readonly asks?: { readonly session: string; readonly seq: number };
}

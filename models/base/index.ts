/**
 * The generic request protocol that lets any component call any other, and helpers that many models share.
 *
 * Components answer the `ask` message in addition to their own protocols, so they can be chained without adapters.
 * Every request carries an idempotency key, which stores, queues and payment services use to detect retries. Responses
 * travel back through the whole chain, so guarantees can be checked at the client. A custom actor takes part by
 * handling `ask` in an optional flow.
 * @module orrery/models/base
 */
export type { ComponentResponse, ComponentRequest, ComponentProtocol } from './component-request.ts';
export type { RetriedRequests, RetryCauses, RetryName, RetryOn } from './retry-on.ts';

/**
 * The interface of queue disciplines, which decide which request is served next and which are dropped.
 *
 * A discipline consists of plain functions over plain state that the server owns. Each request that enters must leave
 * exactly once, through `next` (served or dropped) or `leave`. A discipline reads no clock other than `now`.
 */
import type { Micros } from '../../sim/index.ts';

/** A request in a server's queue. */
export interface QueuedRequest {
  /** A sequence number in order of arrival. */
  readonly ticket: number;
  /** The arrival time, on the server's monotonic clock. */
  readonly arrived: Micros;
  /** The remaining service time. */
  readonly work: Micros;
  /** The priority, where 0 is the most important. */
  readonly priority: number;
  /** The flow for fair queueing, which is the request's key. */
  readonly flow: string;
  /** The caller's deadline, or `NEVER` if it sent none. */
  readonly expires: Micros;
}

export interface DequeueResult {
  /** The request to serve, or undefined if the queue is empty. */
  readonly serve: QueuedRequest | undefined;
  /** The requests that were dropped while selecting it. */
  readonly drop: readonly QueuedRequest[];
}

export interface QueueDiscipline<S = unknown> {
  readonly name: string;
  init(): S;
  enter(queue: S, item: QueuedRequest, now: Micros): void;
  /** Removes and returns the next request to serve. */
  next(queue: S, now: Micros): DequeueResult;
  /** Removes a request that has stopped waiting. Returns false if it is not in the queue. */
  leave(queue: S, ticket: number): boolean;
  length(queue: S): number;
  /**
   * Returns the queue timeout for a request that is about to enter.
   * @defaultValue No limit.
   */
  patience?(queue: S, now: Micros, priority?: number): Micros;
  /**
   * Removes a request from a full queue in favour of an arriving one, and returns the removed requests.
   * @defaultValue The arriving request is rejected.
   */
  displace?(queue: S, arriving: QueuedRequest, now: Micros): readonly QueuedRequest[];
  /** Returns whether an arriving request takes the worker of a running one, which resumes later. */
  preempts?(arriving: QueuedRequest, running: QueuedRequest): boolean;
  /** Set for processor sharing, in which all requests share the workers and none waits. */
  readonly shares?: true;
}

export const EMPTY_QUEUE: DequeueResult = { serve: undefined, drop: [] };

/** Removes the request with a ticket from a list, and returns whether it was there. */
export function removeTicket(list: { readonly ticket: number }[], ticket: number): boolean {
  const at = list.findIndex((item) => item.ticket === ticket);
  if (at >= 0) list.splice(at, 1);
  return at >= 0;
}

/** Dequeues the first request of a list. */
export function shifted(list: QueuedRequest[]): DequeueResult {
  const serve = list.shift();
  return serve === undefined ? EMPTY_QUEUE : { serve: copied(serve), drop: [] };
}

/** Copies a request, so that it can be used outside the actor's state. */
export const copied = ({ ticket, arrived, work, priority, flow, expires }: QueuedRequest): QueuedRequest => ({
  ticket,
  arrived,
  work,
  priority,
  flow,
  expires,
});

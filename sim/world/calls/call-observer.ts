/** Lets checks follow the calls that a node receives. Observing uses no randomness, schedules nothing and does not affect the digest. */
import type { Micros } from '../../base/time.ts';

/** A call as an observer sees it. The same object is passed for every event of one call. */
export interface ObservedCall {
  readonly to: { readonly id: string; readonly life: number };
  readonly callerNode: { readonly id: string; readonly life: number } | undefined;
  /** The caller's incarnation when it sent the call. */
  readonly life: number;
  readonly message: string;
  readonly payload: unknown;
}

/** The events of a call. The first four happen at the caller, and the others at the callee. */
export type CallEvent = 'sent' | 'succeeded' | 'failed' | 'cancelled' | 'arrived' | 'got core' | 'replied' | 'rejected';

/** `failure` is the error of a `failed` or `rejected` call. */
export type CallObserver = (event: CallEvent, call: ObservedCall, at: Micros, failure?: unknown) => void;

/** Receives the result of a call, which a cache or a policy of the caller may have supplied instead of the callee. */
export type ResultListener = (message: string, payload: unknown, result: unknown) => void;

/** Called when a call begins, before its cache lookup and its first attempt. */
export type ResultObserver = (caller: { readonly id: string; readonly life: number }) => ResultListener;

/** A call that a request does not depend on: the caller does not wait for it (`async`), or ignores its failure (`optional`). */
export interface SideCall {
  readonly kind: 'async' | 'optional';
  readonly caller: { readonly id: string; readonly life: number };
  readonly payload: unknown;
}

/** Called when a side call begins. The returned function gets the code of its error, if any, after its last attempt. */
export type SideCallObserver = (call: SideCall) => (error?: string) => void;

/**
 * A log or an outbox has `stored` a message, or a consumer has `taken` it and begins to process it. Either can be repeated.
 * A queue has `enqueued` a message before it is durable. A job is `finished`, or `dropped` after its last attempt.
 * A leaderless store has `read` a value that a write is about to replace.
 */
export type MessageEvent = 'enqueued' | 'stored' | 'taken' | 'finished' | 'dropped' | 'read';

export type MessageObserver = (event: MessageEvent, id: string, type: string | undefined, key?: string) => void;

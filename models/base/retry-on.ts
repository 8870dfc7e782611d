/** The failures after which a proxy sends a request to another backend. */
import { isPassedOn, SetUpError, type CallError } from '../../sim/internal.ts';
import type { ComponentRequest } from './component-request.ts';

/** Each value includes those before it. */
export const RETRY_ON = ['unreachable', 'rejections', 'read errors', 'errors'] as const;

export type RetryOn = (typeof RETRY_ON)[number];

/** A load balancer can also repeat a request whose outcome is unknown. */
export const BALANCER_RETRY_ON: readonly BalancerRetryOn[] = [...RETRY_ON, 'timeouts', 'write timeouts'];

export type BalancerRetryOn = RetryOn | 'timeouts' | 'write timeouts';

/** A process that is starting refuses connections, and a proxy of a replicated store looks for its primary. */
const NOT_SERVING: ReadonlySet<string> = new Set(['not-ready', 'not-primary', 'not-leader']);

/** Returns the lowest value of `RETRY_ON` that covers a failure. A request without an `op` counts as a read. */
function failureClassOf(error: CallError, request: unknown): RetryOn {
  const { kind, code } = error;
  if (code !== 'error' && !isPassedOn(error))
    return kind === 'reset' || code === 'timeout' || NOT_SERVING.has(code) ? 'unreachable' : 'rejections';
  return ((request as Partial<ComponentRequest> | undefined)?.op ?? 'read') === 'read' ? 'read errors' : 'errors';
}

export const isRetriedOn = (retryOn: BalancerRetryOn, error: CallError, request: unknown): boolean =>
  BALANCER_RETRY_ON.indexOf(failureClassOf(error, request)) <= BALANCER_RETRY_ON.indexOf(retryOn);

/**
 * Returns whether a request is repeated although it may have taken effect, because its backend has not responded. Only a
 * request with the `op` of a read counts as one.
 */
export function isRepeatedOn(retryOn: BalancerRetryOn, { kind }: CallError, request: unknown): boolean {
  const isRead = (request as Partial<ComponentRequest> | undefined)?.op === 'read';
  return (
    (kind === 'timeout' || kind === 'reset') && (retryOn === 'write timeouts' || (retryOn === 'timeouts' && isRead))
  );
}

/** @throws ConfigError if `retryOn: 'timeouts'` cannot tell whether a request without a response is a read. */
export function requireOp(message: string, request: unknown, { kind, definite }: CallError): void {
  const isUnanswered = !definite && (kind === 'timeout' || kind === 'reset');
  if (!isUnanswered || (request as Partial<ComponentRequest> | undefined)?.op !== undefined) return;
  const expected = `a list of the messages that are safe to repeat, such as ['${message}']: retryOn 'timeouts' repeats only reads, and no field op says whether ${message} is one`;
  throw new SetUpError('balancer.idempotent', undefined, expected);
}

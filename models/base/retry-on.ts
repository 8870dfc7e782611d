/** The failures after which a proxy sends a request to another backend. */
import { isPassedOn, type CallError } from '../../sim/internal.ts';
import type { ComponentRequest } from './component-request.ts';

/** Each value includes those before it. */
export const RETRY_ON = ['unreachable', 'rejections', 'read errors', 'errors'] as const;

export type RetryOn = (typeof RETRY_ON)[number];

/** A process that is starting refuses connections, and a proxy of a replicated store looks for its primary. */
const NOT_SERVING: ReadonlySet<string> = new Set(['not-ready', 'not-primary', 'not-leader']);

/** Returns the lowest value of `RETRY_ON` that covers a failure. A request without an `op` counts as a read. */
function failureClassOf(error: CallError, request: unknown): RetryOn {
  const { kind, code } = error;
  if (code !== 'error' && !isPassedOn(error))
    return kind === 'reset' || code === 'timeout' || NOT_SERVING.has(code) ? 'unreachable' : 'rejections';
  return ((request as Partial<ComponentRequest> | undefined)?.op ?? 'read') === 'read' ? 'read errors' : 'errors';
}

export const isRetriedOn = (retryOn: RetryOn, error: CallError, request: unknown): boolean =>
  RETRY_ON.indexOf(failureClassOf(error, request)) <= RETRY_ON.indexOf(retryOn);

/** Unlimited retries, for requests that are safe to repeat because they have an idempotency key. */
import { CallError, ms, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';

/** Rejection codes that indicate a transient problem, not a problem with the request. */
const FOR_NOW = new Set(['disk-failed', 'unavailable', 'storage-failed', 'not-read', 'not-stored', 'conflict']);

/**
 * Returns whether the request itself was rejected. After any other failure, an earlier attempt may have taken effect.
 */
export const isFinalRejection = ({ kind, definite, code }: CallError): boolean =>
  kind === 'rejected' && definite && !FOR_NOW.has(code);

/** The initial delay between attempts. */
const PAUSE = ms(50);

/**
 * Retries an idempotent call until it succeeds or is finally rejected. Returns the rejection code, or undefined on
 * success. The delay starts at 50 ms and doubles up to `longestPause`.
 */
export function* retryUntilResponse<P, M extends keyof P & string>(
  ctx: Pick<Context, 'call' | 'sleep'>,
  target: NodeRef<P>,
  message: M,
  payload: object,
  timeout: Micros,
  longestPause: Micros = PAUSE,
): Flow<string | undefined> {
  for (let pause = PAUSE; ; pause = Math.min(2 * pause, longestPause)) {
    try {
      yield* ctx.call(target, message, payload as never, { timeout });
      return undefined;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (isFinalRejection(error)) return error.code;
      yield* ctx.sleep(pause);
    }
  }
}

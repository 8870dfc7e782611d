/** The options of the messages and calls that an actor sends. */
import { rejectUnknownFields } from '../../base/known-fields.ts';
import type { Duration } from '../../base/time.ts';
import type { RetryPolicy } from '../flows/retry.ts';

/** The options of `ctx.send`. */
export interface SendOptions {
  /**
   * The size of the message on the wire, for bandwidth limits.
   * @defaultValue `512`
   */
  readonly sizeBytes?: number;
}

/** The options of `ctx.call`. */
export interface CallOptions extends SendOptions {
  /**
   * The maximum time to wait for the response, measured on the caller's clock. With `retry`, it applies to each attempt.
   * @defaultValue `'30s'`
   */
  readonly timeout?: Duration;
  /**
   * The policy for retrying failed attempts.
   * @defaultValue No retries.
   */
  readonly retry?: RetryPolicy;
  /**
   * The size of the response on the wire.
   * @defaultValue `512`
   */
  readonly replySizeBytes?: number;
  /** @internal The time within which a call without `retry` must open its connection (connecting-call.ts). */
  readonly connectTimeout?: number;
}

const CALL_OPTIONS = ['timeout', 'retry', 'sizeBytes', 'replySizeBytes'];

/**
 * Returns the options of a call, for which a duration is its timeout. This runs for every call, so it copies nothing.
 * @throws ConfigError if an option is unknown.
 */
export function callOptionsOf(options: CallOptions | Duration): CallOptions {
  if (typeof options !== 'object') return { timeout: options };
  for (const field in options) {
    if (CALL_OPTIONS.includes(field) || field === 'connectTimeout') continue;
    rejectUnknownFields({ [field]: Reflect.get(options, field) }, CALL_OPTIONS, 'ctx.call');
  }
  return options;
}

import { SetUpError } from './errors.ts';

/**
 * Returns `value` after checking that it is not a promise, because a run never waits for the host.
 * @throws ConfigError for `field` if it is one.
 */
export function requireSynchronous<T>(
  value: T,
  field: string | (() => string),
  why = 'a run cannot wait for the host',
): T {
  if (typeof value !== 'object' || Object.prototype.toString.call(value) !== '[object Promise]') return value;
  // The promise is never awaited. Without a handler, its rejection would terminate the process.
  (value as { catch(handle: () => void): unknown }).catch(() => undefined);
  const name = typeof field === 'string' ? field : field();
  throw new SetUpError(name, 'a promise', `a synchronous result: ${why}, so remove async`);
}

import { ConfigError } from './errors.ts';

/** The scenario is wrong whatever the run: no finding of one of them. */
export class PromiseError extends ConfigError {}

/** `value`, unless it is a promise: a run waits for nothing of the host. Throws ConfigError naming `field`. */
export function atOnce<T>(value: T, field: string | (() => string)): T {
  if (typeof value !== 'object' || Object.prototype.toString.call(value) !== '[object Promise]') return value;
  // Nobody will wait for it: should it be rejected, that must not end the process.
  (value as { catch(handle: () => void): unknown }).catch(() => undefined);
  const name = typeof field === 'string' ? field : field();
  throw new PromiseError(name, 'a promise', 'a value at once: a run waits for nothing of the host, so no async here');
}

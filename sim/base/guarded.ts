import { AssertionError } from './assert.ts';
import { requireSynchronous, PromiseError } from './synchronous.ts';
import { ConfigError, SimulationError } from './errors.ts';

/** Returns true for invalid input and for bugs in Orrery. Neither is a failure of the simulated system. */
export const isConfigOrInternalError = (error: unknown): boolean =>
  error instanceof ConfigError || error instanceof AssertionError;

/**
 * Calls user code, and wraps any exception in a SimulationError that says where it was thrown. Errors for which
 * `passes` returns true are rethrown unchanged: by default, invalid input and bugs in Orrery.
 * @throws ConfigError if the code returns a promise.
 */
export function guarded<T>(
  where: string | (() => string),
  act: () => T,
  passes: (error: unknown) => boolean = isConfigOrInternalError,
): T {
  let value: T;
  try {
    value = act();
  } catch (error) {
    if (error instanceof SimulationError || error instanceof PromiseError || passes(error)) throw error;
    const what = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    throw new SimulationError('exception', `${typeof where === 'string' ? where : where()} threw ${what}`, {
      cause: error,
    });
  }
  return requireSynchronous(value, where);
}

import { AssertionError } from './assert.ts';
import { atOnce, PromiseError } from './synchronous.ts';
import { ConfigError, SimulationError } from './errors.ts';

/** Bad input, or a fault of ours. */
export const isNoFaultOfTheRun = (error: unknown): boolean =>
  error instanceof ConfigError || error instanceof AssertionError;

/**
 * Runs what the scenario's author wrote: whatever it throws becomes a SimulationError that says where. Errors that `passes` go on as they
 * are, by default those that are no fault of the run. A promise is refused.
 */
export function guarded<T>(
  where: string | (() => string),
  act: () => T,
  passes: (error: unknown) => boolean = isNoFaultOfTheRun,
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
  return atOnce(value, where);
}

import { AssertionError } from './assert.ts';
import { requireSynchronous } from './synchronous.ts';
import { CheckError, ConfigError, SetUpError, SimulationError } from './errors.ts';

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
    throw located(error, where, passes);
  }
  return requireSynchronous(value, where);
}

function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  // The messages of node:assert have several lines.
  const isAssertion = 'code' in error && error.code === 'ERR_ASSERTION';
  return `${error.name}: ${isAssertion ? error.message.replace(/\s+/g, ' ').trim() : error.message}`;
}

const remedies = new WeakMap<object, string>();

/** Returns `error` with advice that its report adds. Unlike the message, the advice does not identify the failure. */
export const withRemedy = (error: Error, remedy: string): Error => (remedies.set(error, `: ${remedy}`), error);

const remedyOf = (error: unknown): string => remedies.get(error as object) ?? '';

/** Returns the error that `guarded` throws for an exception. */
export function located(error: unknown, where: string | (() => string), passes: (error: unknown) => boolean): unknown {
  if (error instanceof SimulationError || error instanceof SetUpError || passes(error)) return error;
  const place = typeof where === 'string' ? where : where();
  return new SimulationError('exception', `${place} threw ${textOf(error)}${remedyOf(error)}`, { cause: error });
}

/** Returns the error to throw for an exception in a check. `detail` follows the check's name. */
export function checkError(error: unknown, name: string, detail = ''): Error {
  if (error instanceof CheckError || error instanceof SetUpError) return error;
  const rule = error instanceof SimulationError ? error.rule : 'exception';
  return new CheckError(rule, `the check “${name}”${detail} threw ${textOf(error)}`, { cause: error });
}

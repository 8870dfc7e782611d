/** The errors that callers can handle. A bug in Orrery itself is an AssertionError (assert.ts). */
import { recognisable } from './brand.ts';

const shown = (value: unknown): string => {
  let text: string | undefined;
  try {
    // JSON cannot represent NaN, Infinity or bigints.
    text = typeof value === 'bigint' ? `${value}n` : typeof value === 'number' ? String(value) : JSON.stringify(value);
  } catch {
    text = undefined;
  }
  text ??= String(value);
  return text.length > 120 ? `${text.slice(0, 117)}...` : text;
};

/** Reports invalid input. The message names the field, its value and what was expected. The CLI exits with code 2. */
export class ConfigError extends Error {
  static {
    recognisable(this, 'ConfigError');
  }

  readonly field: string;
  /** The invalid value. */
  readonly value: unknown;
  readonly expected: string;

  constructor(field: string, value: unknown, expected: string) {
    super(`${field}: got ${shown(value)}, expected ${expected}`);
    this.name = 'ConfigError';
    this.field = field;
    this.value = value;
    this.expected = expected;
  }
}

/** Reports a mistake in the scenario that shows only while its code runs. It is not a failure of that run. */
export class SetUpError extends ConfigError {}

/** Returns undefined if `make` throws a ConfigError. Other errors propagate. */
export function unlessInvalid<T>(make: () => T): T | undefined {
  try {
    return make();
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

/** Returns false if `validate` throws a ConfigError. */
export const isAccepted = (validate: () => unknown): boolean => unlessInvalid(() => [validate()]) !== undefined;

/** Reports that a run cannot continue, because a limit was exceeded, a handler threw or a message has no handler. */
export class SimulationError extends Error {
  static {
    recognisable(this, 'SimulationError');
  }

  /** The rule that was broken, such as `max-events`, `livelock` or `handler`. */
  readonly rule: string;

  constructor(rule: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = 'SimulationError';
    this.rule = rule;
  }
}

/** Reports that a check threw. This is a mistake in the scenario, and not a failure of the simulated system. */
export class CheckError extends SimulationError {}

import { recognisable } from './brand.ts';

/**
 * Signals a bug in Orrery itself: an internal invariant is broken. Assertions are always enabled, and their messages
 * include the values.
 */
export class AssertionError extends Error {
  static {
    recognisable(this, 'AssertionError');
  }

  constructor(message: string) {
    super(message);
    this.name = 'AssertionError';
  }
}

/** Throws AssertionError with `message` unless `condition` holds. */
export function assert(condition: boolean, message: string): asserts condition {
  if (!condition) throw new AssertionError(message);
}

/** Asserts that a `switch` is exhaustive. A call in the `default` branch compiles only if every case is handled. */
export function unreachable(value: never): never {
  throw new AssertionError(`unreachable: ${String(value)}`);
}

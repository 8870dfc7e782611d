/** Helpers for calls and flows whose failure is an expected outcome. Errors other than `CallError` still propagate. */
import { CallError, type Flow, type Waitable } from '../../sim/index.ts';

/** Returns the result, or undefined if the work fails. */
export function* attempt<T>(work: Waitable<T>): Flow<T | undefined> {
  try {
    return yield* work;
  } catch (error) {
    if (error instanceof CallError) return undefined;
    throw error;
  }
}

/** Waits for the work, and returns whether it succeeded. */
export function* succeeds(work: Waitable<unknown>): Flow<boolean> {
  try {
    yield* work;
    return true;
  } catch (error) {
    if (error instanceof CallError) return false;
    throw error;
  }
}

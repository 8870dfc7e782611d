/** Makes a call whose failure is an expected outcome. */
import { CallError, type Flow, type Op } from '../../sim/index.ts';

/** Returns the response, or undefined if the call fails. */
export function* attempt<T>(call: Op<T>): Flow<T | undefined> {
  try {
    return yield* call;
  } catch (error) {
    if (error instanceof CallError) return undefined;
    throw error;
  }
}

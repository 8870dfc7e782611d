/** Turns the failure of an operation into a value. */
import type { Flow } from '../actors/actor.ts';
import { CallError } from '../calls/call-error.ts';
import type { Waitable } from './combine.ts';

/** The result of `ctx.attempt`: a value, or the `CallError` with which the operation failed. */
export type Attempted<T> =
  | { readonly ok: true; readonly value: T; readonly error?: undefined }
  | { readonly ok: false; readonly value?: undefined; readonly error: CallError };

export function* attempting<T>(part: Waitable<T>): Flow<Attempted<T>> {
  try {
    return { ok: true, value: yield* part };
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return { ok: false, error };
  }
}

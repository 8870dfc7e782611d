/** Tells the errors that show a bug from those that code throws on purpose. */
import { isObject } from './objects.ts';

/** Parts of the messages with which V8 reports the use of a wrong type. */
const WRONG_TYPE = [
  /^Cannot (read|set|destructure) propert/,
  /is not (a function|a constructor|(async )?iterable)/,
  /^Cannot (read|write) (from |to )?private /,
  /^Receiver must be |called on incompatible receiver/,
  /^Cannot (use 'in' operator|convert undefined or null to object|assign to read only property)/,
  /^Assignment to constant variable|^Reduce of empty array|cannot be invoked without 'new'$/,
];

/** Returns whether V8 has thrown the error, or an assertion of `node:assert`, Chai, Vitest or Jest. */
function isProgrammingError(error: object): boolean {
  const { name, message } = error as Error;
  if (name === 'ReferenceError' || name === 'AssertionError' || 'matcherResult' in error) return true;
  if (name === 'RangeError') return message === 'Maximum call stack size exceeded';
  return name === 'TypeError' && WRONG_TYPE.some((pattern) => pattern.test(message));
}

/** Returns the errors in a `SuppressedError`, an `AggregateError` or a `cause`. It calls no getter. */
const wrappedIn = (error: object): unknown[] =>
  ['error', 'suppressed', 'errors', 'cause'].flatMap((field) => Object.getOwnPropertyDescriptor(error, field)?.value);

/** Returns a thrown error and the errors that it wraps, the outermost first. */
export function errorsIn(thrown: unknown): object[] {
  // Iteration visits the values that are added to the set, and each only once, so a cycle ends.
  const errors = new Set([thrown]);
  for (const error of errors) if (isObject(error)) for (const inner of wrappedIn(error)) errors.add(inner);
  return [...errors].filter(isObject);
}

/** Returns the outermost programming error among a thrown value and the errors that it wraps. */
export const programmingErrorIn = (thrown: unknown): object | undefined => errorsIn(thrown).find(isProgrammingError);

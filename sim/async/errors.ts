/** The errors that async nodes receive, and those with which they fail a run. */
import { isObject } from '../base/objects.ts';
import { CallError } from '../world/calls/call-error.ts';
import { skippedError } from '../world/clients/operation-limits.ts';
import { SetUpError } from '../base/errors.ts';
import { sourceLines } from '../base/source-line.ts';

/** Libraries expect an `Error`, so a failure is an instance of both classes. Without `new Error`, it needs no stack trace. */
const FAILURE: object = Object.create(Error.prototype, {
  name: { value: 'CallError', writable: true, configurable: true },
  [Symbol.for('orrery.CallError')]: { value: true },
  [Symbol.toStringTag]: { value: 'Error' },
});

/** Returns the stack of `site` under another first line. */
const stackOf = (title: string, site: Error | undefined): string =>
  [title, ...(site?.stack?.split('\n').filter((line) => /^\s+at /.test(line)) ?? [])].join('\n');

/** The code uses something that Orrery does not simulate. That is a mistake in the scenario, and no failure of the system. */
export class Refusal extends SetUpError {
  constructor(text: string, site: Error) {
    super('the code of a node', 'an API that is not simulated', text);
    const [line] = sourceLines(site, this);
    this.message = line === undefined ? text : `${line}: ${text}`;
    this.stack = stackOf(String(this), site);
  }
}

/** `site` is the place that has started the operation. */
export function toError({ kind, code, message, definite, detail }: CallError, site?: Error): Error & CallError {
  const error: Error & CallError = Object.assign(Object.create(FAILURE), { kind, code, message, definite, detail });
  const stack = stackOf(`CallError: ${message}`, site);
  return Object.defineProperty(error, 'stack', { value: stack, writable: true, configurable: true });
}

/** Returns the plain form of a failure, as a reply has it. */
export const toCallError = ({ kind, code, message, definite, detail }: CallError): CallError =>
  new CallError(kind, code, message, definite, detail);

/** Returns the error for a rejection without a handler. It has the stack of the reason. */
export function unhandled(reason: unknown): Error {
  const error = new Error(String(reason), { cause: reason });
  error.name = 'UnhandledRejection';
  error.stack = stackOf(String(error), isObject(reason) ? (reason as Error) : undefined);
  return error;
}

const REMOVED = new WeakSet<object>();

/** Returns the failure of an operation that shrinking has removed. A loop that handles failures continues with the next one. */
export function removedOperation(): Error {
  const error = toError(skippedError());
  REMOVED.add(error);
  return error;
}

/** Code that does not handle this failure just stops, as it does at the end of a shortened workload. */
export const isRemovedOperation = (error: unknown): boolean => isObject(error) && REMOVED.has(error);

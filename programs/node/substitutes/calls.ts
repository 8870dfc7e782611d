/** The calling conventions of addons. Asynchronous work runs at the call, and then spends its time on the thread pool. */
import type { AsyncResource } from 'node:async_hooks';
import { outcomeOf } from '../crypto/jobs.ts';
import type { Thread } from '../runtime/thread.ts';

export type Callback = (error: unknown, ...results: unknown[]) => void;
type Work = (...args: never[]) => unknown;
/** Returns the microseconds that a call with valid arguments computes on a real machine. */
type Cost = (...args: never[]) => number;

const deferred =
  (thread: Thread, work: Work, schedule: (done: () => void, validArgs: never[] | undefined) => void) =>
  (...args: unknown[]): void => {
    const done = args.pop() as Callback;
    const outcome = outcomeOf(() => work(...(args as never[])));
    const Resource = thread.library('async_hooks')['AsyncResource'] as typeof AsyncResource;
    const resource = new Resource('addon', { requireManualDestroy: true });
    const report = (): void => {
      resource.runInAsyncScope(() => done(...outcome));
      resource.emitDestroy();
    };
    schedule(report, outcome[0] === undefined ? (args as never[]) : undefined);
  };

export const withCallback = (thread: Thread, work: Work, costOf?: Cost): ((...args: unknown[]) => void) =>
  deferred(thread, work, (done, args) => thread.submit({ cost: (args && costOf?.(...args)) ?? 0, done }));

/** Like `withCallback`, for a package in plain JavaScript, which does not use the thread pool. */
export const onEventLoop = (thread: Thread, work: Work): ((...args: unknown[]) => void) =>
  deferred(thread, work, (done) => thread.loop.after(1, done));

export const withPromise =
  (thread: Thread, work: Work, costOf?: Cost) =>
  (...args: unknown[]): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const done: Callback = (error, result) => (error === undefined ? resolve(result) : reject(error));
      withCallback(thread, work, costOf)(...args, done);
    });

/** Returns each function as `nameSync`, and as `name`, which returns a promise. */
export const syncAndAsync = (
  thread: Thread,
  functions: Readonly<Record<string, Work>>,
  costs: Readonly<Record<string, Cost>>,
): object =>
  Object.fromEntries(
    Object.entries(functions).flatMap(([name, work]) => [
      [`${name}Sync`, work],
      [name, withPromise(thread, work, costs[name])],
    ]),
  );

/** Creates an error as NAPI-RS does. */
export const napiError = (message: string, code = 'InvalidArg'): Error => Object.assign(new Error(message), { code });

export function bufferOf(value: unknown): Buffer {
  if (typeof value === 'string' || value instanceof Uint8Array) return Buffer.from(value);
  throw napiError('Value is none of these types `String`, `TypedArray<u8>`, ');
}

export const unpaddedBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64').replace(/=+$/, '');

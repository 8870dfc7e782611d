/**
 * Runs a call of the binding in the style that Node's library asks for: synchronously, with a callback or as a promise.
 * An asynchronous call is a job on the thread pool.
 */
import { AsyncResource } from 'node:async_hooks';
import type { Wait } from '../runtime/thread-pool.ts';
import type { Thread } from '../runtime/thread.ts';
import { attempt, Errno, systemError, type Call } from '../../os/files/errno.ts';
import type { SystemCalls } from '../../os/files/system-calls.ts';
import type { Syncable, Volume } from '../../os/files/volume.ts';
import { FileReports } from './file-reports.ts';

export const USE_PROMISES = Symbol('fs_use_promises_symbol');

/** `process.getActiveResourcesInfo` shows the class names of pending requests. */
export class FSReqCallback {
  oncomplete: Settle | undefined;

  /** Like `uv_cancel` for a job that has started, it has no effect. */
  cancel(): void {}
}

class FSReqPromise {
  readonly isPromise = true;
}

export type Request = FSReqCallback | typeof USE_PROMISES | undefined;

type Settle = (error: Error | null, result?: unknown) => void;

interface Extras {
  /** It is called after the work. If it returns a file, the call includes an fsync of it. */
  readonly toSync?: () => Syncable | undefined;
  /** The amount of data that the call copies. */
  readonly bytes?: number;
}

/** The speed of a copy to or from the page cache. */
const BYTES_PER_MICROSECOND = 2_000;

export class Requests {
  readonly reports: FileReports;
  private readonly thread: Thread;
  private readonly volume: Volume;

  constructor(thread: Thread, { volume, cwd }: SystemCalls) {
    this.reports = new FileReports(thread, cwd);
    this.thread = thread;
    this.volume = volume;
  }

  run(request: Request, call: Call, work: () => unknown, { toSync, bytes = 0 }: Extras = {}): unknown {
    this.thread.assertRunning();
    if (request === undefined) {
      return this.now(call, () => {
        const result = work();
        const file = toSync?.();
        if (file !== undefined) this.volume.syncNow(file);
        return result;
      });
    }
    let outcome: unknown;
    let onResult: (() => void) | undefined;
    const perform = (): Wait | undefined => {
      outcome = this.reports.watch(call, work);
      onResult = this.reports.onResult ?? this.thread.machine.observer?.skippedFileCall();
      const file = outcome instanceof Errno ? undefined : attempt(() => toSync?.());
      if (file instanceof Errno) outcome = file;
      if (file instanceof Errno || file === undefined) return undefined;
      return (resume) =>
        this.volume.sync(file, (isDurable) => {
          if (!isDurable) outcome = new Errno('EIO');
          resume();
        });
    };
    const start = (pending: FSReqCallback | FSReqPromise, settle: Settle): void =>
      this.submit(pending, bytes / BYTES_PER_MICROSECOND, perform, () => {
        onResult?.();
        if (outcome instanceof Errno) settle(withoutFrames(systemError(outcome, call)));
        else if (outcome === undefined) settle(null);
        else settle(null, outcome);
      });
    if (request !== USE_PROMISES) return start(request, (...given) => request.oncomplete?.(...given));
    return new Promise((resolve, reject) =>
      start(new FSReqPromise(), (error, value) => (error === null ? resolve(value) : reject(error))),
    );
  }

  /** Runs a synchronous call. */
  now<T>(call: Call, work: () => T): T {
    this.thread.assertRunning();
    const result = this.reports.watch(call, work);
    if (result instanceof Errno) throw systemError(result, call);
    return result;
  }

  private submit(pending: object, cost: number, work: () => Wait | undefined, settle: () => void): void {
    const { thread } = this;
    const type = pending instanceof FSReqPromise ? 'FSREQPROMISE' : 'FSREQCALLBACK';
    const resource = new AsyncResource(type, { requireManualDestroy: true });
    const done = (): void => {
      thread.loop.hold(pending, false);
      resource.runInAsyncScope(settle);
      resource.emitDestroy();
    };
    thread.loop.hold(pending, true);
    thread.submit({ cost, work, done });
  }
}

/** Node copies a path at the call, so the program may reuse its buffer. The data of a read or a write is not copied. */
export function copyingPaths(functions: object): object {
  const copy = (given: unknown): unknown => (given instanceof Uint8Array ? Buffer.from(given) : given);
  const wrap =
    (call: (...args: unknown[]) => unknown) =>
    (...args: unknown[]): unknown =>
      call(...args.map(copy));
  // Classes have capitalised names.
  const isPlain = (name: string, value: unknown): boolean => typeof value === 'function' && /^[a-z]/.test(name);
  return Object.fromEntries(
    Object.entries(functions).map(([name, value]) => [name, isPlain(name, value) ? wrap(value) : value]),
  );
}

/** The error of an asynchronous call is created where no JavaScript is running. */
function withoutFrames(error: Error): Error {
  error.stack = `Error: ${error.message}`;
  return error;
}

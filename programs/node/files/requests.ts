/**
 * Runs a call of the binding in the style that Node's library asks for: synchronously, with a callback or as a promise.
 * An asynchronous call takes effect at once and completes in a later event.
 */
import { AsyncResource } from 'node:async_hooks';
import type { Thread } from '../runtime/thread.ts';
import { attempt, Errno, systemError, type Call, type Path } from '../../os/files/errno.ts';
import { OPEN_FLAGS } from '../../os/base/linux.ts';
import type { Syncable, Volume } from '../../os/files/volume.ts';

/**
 * The time of a trip through the thread pool, in microseconds. It is short, so that a server that reads its files at
 * start-up listens before the first connection request arrives.
 */
export const LATENCY = 1;

export const USE_PROMISES = Symbol('fs_use_promises_symbol');

/** `process.getActiveResourcesInfo` shows the class names of pending requests. */
export class FSReqCallback {
  oncomplete: Settle | undefined;

  /** A call takes effect at once, so it is always too late to cancel it. */
  cancel(): void {}
}

class FSReqPromise {
  readonly isPromise = true;
}

export type Request = FSReqCallback | typeof USE_PROMISES | undefined;

type Settle = (error: Error | null, result?: unknown) => void;

export class Requests {
  private readonly thread: Thread;
  private readonly volume: Volume;
  private readonly paths = new Map<number, Path>();

  constructor(thread: Thread, volume: Volume) {
    this.thread = thread;
    this.volume = volume;
  }

  /** `toSync` is called after `work`. If it returns a file, the call includes an fsync of it. */
  run(request: Request, call: Call, work: () => unknown, toSync?: () => Syncable | undefined): unknown {
    this.thread.assertRunning();
    if (request === undefined) {
      return this.now(call, () => {
        const result = work();
        const file = toSync?.();
        if (file !== undefined) this.volume.syncNow(file);
        return result;
      });
    }
    const result = attempt(work);
    const file = result instanceof Errno ? undefined : attempt(() => toSync?.());
    const outcome = file instanceof Errno ? file : result;
    const start = (pending: FSReqCallback | FSReqPromise, settle: Settle): void =>
      this.complete(pending, file instanceof Errno ? undefined : file, (isDurable) => {
        const failure = isDurable ? outcome : new Errno('EIO');
        if (failure instanceof Errno) settle(withoutFrames(systemError(failure, call)));
        else if (result === undefined) settle(null);
        else settle(null, result);
      });
    if (request !== USE_PROMISES) return start(request, (...given) => request.oncomplete?.(...given));
    return new Promise((resolve, reject) =>
      start(new FSReqPromise(), (error, value) => (error === null ? resolve(value) : reject(error))),
    );
  }

  /** Notes the path of a new descriptor for the machine's observer, and returns the descriptor. */
  opened(fd: number, path: Path, flags: number): number {
    if (this.thread.observer === undefined) return fd;
    this.paths.set(fd, path);
    if ((flags & OPEN_FLAGS.O_TRUNC) !== 0) this.changed('truncate', fd);
    return fd;
  }

  /** Reports a successful change to the machine's observer. */
  changed(syscall: string, ...files: readonly (Path | number)[]): void {
    const { observer } = this.thread.machine;
    if (observer === undefined) return;
    const paths = files.map((file) => (typeof file === 'number' ? this.paths.get(file) : file));
    if (!paths.includes(undefined)) observer.changedFile(syscall, paths.map(String));
  }

  /** Runs a synchronous call. */
  now<T>(call: Call, work: () => T): T {
    this.thread.assertRunning();
    const result = attempt(work);
    if (result instanceof Errno) throw systemError(result, call);
    return result;
  }

  private complete(pending: object, toSync: Syncable | undefined, done: (isDurable: boolean) => void): void {
    const { loop } = this.thread;
    const type = pending instanceof FSReqPromise ? 'FSREQPROMISE' : 'FSREQCALLBACK';
    const resource = new AsyncResource(type, { requireManualDestroy: true });
    const finish = (isDurable: boolean): void => {
      loop.hold(pending, false);
      resource.runInAsyncScope(done, undefined, isDurable);
      resource.emitDestroy();
    };
    loop.hold(pending, true);
    if (toSync === undefined) loop.after(LATENCY, () => finish(true));
    else this.volume.sync(toSync, (isDurable) => loop.after(0, () => finish(isDurable)));
  }
}

/** The error of an asynchronous call is created where no JavaScript is running. */
function withoutFrames(error: Error): Error {
  error.stack = `Error: ${error.message}`;
  return error;
}

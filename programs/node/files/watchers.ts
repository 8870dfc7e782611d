/** The native objects behind `fs.watch`, which behaves like inotify, and `fs.watchFile`, which polls. */
import { AsyncResource } from 'node:async_hooks';
import { posix } from 'node:path';
import type { Task } from '../../os/base/event-loop.ts';
import type { Thread } from '../runtime/thread.ts';
import { attempt, Errno, type Path } from '../../os/files/errno.ts';
import type { Watcher } from '../../os/files/inode.ts';
import { bytesOf, encode } from '../../os/files/names.ts';
import { Access, checkAccess } from '../../os/files/paths.ts';
import { statFieldsOf } from '../../os/files/stats.ts';
import type { SystemCalls } from '../../os/files/system-calls.ts';
import { arrayOf, STAT_FIELDS } from './stats.ts';

/** While it is started and referenced, a watcher keeps the event loop alive. */
class WatchHandle {
  declare onchange: (...given: unknown[]) => void;
  readonly #thread: Thread;
  readonly #resource: AsyncResource;
  #isReferenced = true;
  #stop: (() => void) | undefined;

  constructor(thread: Thread, type: string) {
    this.#thread = thread;
    this.#resource = new AsyncResource(type, { requireManualDestroy: true });
  }

  get initialized(): boolean {
    return this.#stop !== undefined;
  }
  getAsyncId(): number {
    return this.#resource.asyncId();
  }
  hasRef(): boolean {
    return this.#isReferenced;
  }
  ref(): void {
    this.#isReferenced = true;
    this.#hold();
  }
  unref(): void {
    this.#isReferenced = false;
    this.#hold();
  }
  close(): void {
    if (this.#stop === undefined) return;
    this.#stop();
    this.#stop = undefined;
    this.#hold();
    this.#resource.emitDestroy();
  }

  protected begin(stop: () => void): void {
    this.#stop = stop;
    this.#hold();
    this.#thread.onEnd(stop);
  }
  protected report(...given: unknown[]): void {
    if (this.initialized) this.#resource.runInAsyncScope(this.onchange, this, ...given);
  }

  #hold(): void {
    this.#thread.loop.hold(this, this.initialized && this.#isReferenced);
  }
}

export function eventBinding(thread: Thread, calls: SystemCalls): object {
  class FSEvent extends WatchHandle {
    constructor() {
      super(thread, 'FSEVENTWRAP');
    }

    start(path: Path, isPersistent: boolean, _isRecursive: boolean, encoding: unknown): number {
      const node = attempt(() => {
        const found = calls.find(path);
        checkAccess(found, Access.read);
        return found;
      });
      if (node instanceof Errno) return node.errno;
      let unread: { readonly event: string; readonly name: string } | undefined;
      const watcher: Watcher = (event, name = posix.basename(bytesOf(path))) => {
        // inotify merges an event with the previous one if that is equal and has not been read yet.
        if (event === 'change' && unread?.event === event && unread.name === name) return;
        const own = (unread = { event, name });
        const deliver = (): void => {
          if (unread === own) unread = undefined;
          this.report(0, event, encode(name, encoding));
        };
        thread.loop.nextPoll(deliver);
        if (node.store !== undefined) calls.volume.storage.wake?.();
      };
      (node.watchers ??= new Set()).add(watcher);
      this.begin(() => node.watchers?.delete(watcher));
      if (!isPersistent) this.unref();
      return 0;
    }
  }
  return { FSEvent };
}

const MISSING: readonly number[] = Array.from({ length: STAT_FIELDS }, () => 0);

/** libuv does not compare the link count, the number of blocks or the access time. */
const IGNORED: ReadonlySet<number> = new Set([2, 9, 10, 11]);

export function statWatcherClass(thread: Thread, calls: SystemCalls): new (isBigInt: boolean) => object {
  return class StatWatcher extends WatchHandle {
    readonly #isBigInt: boolean;

    constructor(isBigInt: boolean) {
      super(thread, 'STATWATCHER');
      this.#isBigInt = isBigInt;
    }

    /** `interval` is in milliseconds. */
    start(path: Path, interval: number): number {
      let task: Task | undefined;
      let known = MISSING;
      let lastStatus: number | undefined;
      const poll = (): void => {
        task = thread.loop.after(Math.max(1, interval) * 1_000, poll, false);
        const node = attempt(() => calls.find(path));
        const [status, fields] = node instanceof Errno ? [node.errno, MISSING] : [0, statFieldsOf(node)];
        const before = known;
        const statusBefore = lastStatus ?? 0;
        const differs = lastStatus === 0 && fields.some((value, i) => value !== before[i] && !IGNORED.has(i));
        lastStatus = status;
        if (status === 0) known = fields;
        if (status === statusBefore && !differs) return;
        const values = arrayOf([...fields, ...before], this.#isBigInt);
        // The first result is known at once, but is reported in a later event like any other.
        thread.loop.nextPoll(() => this.report(status, values));
      };
      this.begin(() => thread.loop.cancel(task));
      poll();
      return 0;
    }
  };
}

/** The state that the threads of one process share. */
import { isDraining } from '../realm/turn.ts';
import type { ProcessServices, Thread } from '../runtime/thread.ts';

export interface Family {
  /** The threads that are running. */
  readonly threads: Set<Thread>;
  lastThreadId: number;
}

const families = new WeakMap<ProcessServices, Family>();

export function familyOf({ owner }: Thread): Family {
  let family = families.get(owner);
  if (family === undefined) families.set(owner, (family = { threads: new Set(), lastThreadId: 0 }));
  return family;
}

/** Adds a thread to its family until it ends. */
export function joinFamily(thread: Thread): void {
  const { threads } = familyOf(thread);
  threads.add(thread);
  thread.onEnd(() => threads.delete(thread));
}

/** The running workers of each thread. A worker that has ended is removed, so that its memory can be freed. */
const children = new WeakMap<Thread, Set<Thread>>();

function childrenOf(parent: Thread): Set<Thread> {
  const known = children.get(parent);
  if (known !== undefined) return known;
  const workers = new Set<Thread>();
  children.set(parent, workers);
  parent.onEnd(() => workers.forEach((worker) => worker.terminate(1)));
  return workers;
}

/** Terminates a worker when its parent ends. */
export function endWithParent(worker: Thread, parent: Thread): void {
  const workers = childrenOf(parent).add(worker);
  worker.onEnd(() => workers.delete(worker));
}

/**
 * Whether `process.exit` must unwind the stack before it emits `exit`. A listener may wait for a worker, whose promise
 * jobs cannot run inside another promise job.
 */
export const unwindsBeforeExit = (thread: Thread): boolean =>
  thread.isMain && isDraining() && familyOf(thread).threads.size > 1 && thread.process.listenerCount('exit') > 0;

/** The microseconds that an event takes from one thread to another. They let time advance in an exchange of messages. */
export const LATENCY = 1;

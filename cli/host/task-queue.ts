/**
 * Assigns tasks to threads by affinity. Tasks of one group (kin) run the same code, which V8 optimises separately in
 * each thread. A thread therefore prefers the groups that it has already run, unless that would delay the earliest
 * results.
 */

/** The number of waiting tasks that a thread chooses from. */
const AHEAD = 64;

export class TaskQueue {
  readonly #groups: readonly string[];
  readonly #waiting: number[];
  /** The threads that have run each group. */
  readonly #threads = new Map<string, Set<number>>();

  /** `groups` holds the group of each task. */
  constructor(groups: readonly string[]) {
    this.#groups = groups;
    this.#waiting = [...groups.keys()];
  }

  /**
   * Returns the first task whose group this thread has run or no thread has run, or else the first task. Returns
   * undefined if none is left.
   */
  take(thread: number): number | undefined {
    const groupOf = (task: number): string => this.#groups[task] as string;
    const place = this.#waiting
      .slice(0, AHEAD)
      .findIndex((task) => this.#threads.get(groupOf(task))?.has(thread) ?? true);
    const [task] = this.#waiting.splice(Math.max(0, place), 1);
    if (task !== undefined)
      this.#threads.set(groupOf(task), (this.#threads.get(groupOf(task)) ?? new Set<number>()).add(thread));
    return task;
  }

  clear(): void {
    this.#waiting.length = 0;
  }
}

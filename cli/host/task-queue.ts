/**
 * Which task a thread takes next. Tasks of one kin run the same code, which every thread that takes one of them has to optimise for itself:
 * so a thread keeps to its kins, as long as that does not keep the first answers waiting.
 */

/** How many waiting tasks a thread looks at. */
const AHEAD = 64;

export class TaskQueue {
  readonly #kins: readonly string[];
  readonly #waiting: number[];
  /** The threads that have run a kin. */
  readonly #threads = new Map<string, Set<number>>();

  /** The kin of each task. */
  constructor(kins: readonly string[]) {
    this.#kins = kins;
    this.#waiting = [...kins.keys()];
  }

  /** The first of a kin that this thread has run, or none has; else the first of all. Undefined: none is left. */
  take(thread: number): number | undefined {
    const kinOf = (task: number): string => this.#kins[task] as string;
    const place = this.#waiting
      .slice(0, AHEAD)
      .findIndex((task) => this.#threads.get(kinOf(task))?.has(thread) ?? true);
    const [task] = this.#waiting.splice(Math.max(0, place), 1);
    if (task !== undefined)
      this.#threads.set(kinOf(task), (this.#threads.get(kinOf(task)) ?? new Set<number>()).add(thread));
    return task;
  }

  clear(): void {
    this.#waiting.length = 0;
  }
}

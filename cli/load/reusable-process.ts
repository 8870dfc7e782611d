/** Decides whether a process that has finished a search may run another. */
import { SharedObjects } from './shared-objects.ts';

/** Node never frees a module, so the process ends after this many searches, or once it has grown by this many bytes. */
const LIMITS = { searches: 100, growth: 512 * 2 ** 20 } as const;

export class ReusableProcess {
  readonly #shared = new SharedObjects();
  #maxMemory: number | undefined;
  #searches = 0;

  /** Forgets the finished search. Returns false if that has left a trace, or the process has reached a limit. */
  reset(): boolean {
    const memory = process.memoryUsage.rss();
    this.#maxMemory ??= memory + LIMITS.growth;
    return ++this.#searches < LIMITS.searches && memory <= this.#maxMemory && this.#shared.reset();
  }
}

/** Decides whether a process that has finished a search may run another. */
import { SharedObjects } from './shared-objects.ts';

/** Node never frees a module, so the process ends once it has grown by this many bytes since its first search. */
const MAX_GROWTH = 512 * 2 ** 20;

export class ReusableProcess {
  readonly #shared = new SharedObjects();
  #maxMemory: number | undefined;

  /** Forgets the finished search. Returns false if that has left a trace, or the process has grown too much. */
  reset(): boolean {
    const memory = process.memoryUsage.rss();
    this.#maxMemory ??= memory + MAX_GROWTH;
    return memory <= this.#maxMemory && this.#shared.reset();
  }
}

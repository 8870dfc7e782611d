/**
 * Writes a run's files and collects write errors. If the disk is full, the verdicts are still printed, followed by the
 * error.
 */
import { ConfigError } from '../../sim/index.ts';
import { writeAtomically } from '../../harness/host/files.ts';

export class RunFiles {
  #first: string | undefined;
  #lost = 0;

  readonly write: typeof writeAtomically = (path, text) => {
    try {
      writeAtomically(path, text);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      this.#first ??= error.message;
      this.#lost++;
    }
  };

  /** The first write error and the number of further ones, or undefined if there was none. */
  get trouble(): string | undefined {
    return this.#lost < 2 ? this.#first : `${this.#first} (and ${this.#lost - 1} more)`;
  }
}

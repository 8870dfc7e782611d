/** What a run writes. A disk that is full takes the files, but not the verdicts: they come on the terminal, and then what could not be written. */
import { ConfigError } from '../../sim/index.ts';
import { writeWhole } from '../host/files.ts';

export class RunFiles {
  #first: string | undefined;
  #lost = 0;

  readonly write: typeof writeWhole = (path, text) => {
    try {
      writeWhole(path, text);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      this.#first ??= error.message;
      this.#lost++;
    }
  };

  /** The first file that could not be written, and how many more; undefined: none. */
  get trouble(): string | undefined {
    return this.#lost < 2 ? this.#first : `${this.#first} (and ${this.#lost - 1} more)`;
  }
}

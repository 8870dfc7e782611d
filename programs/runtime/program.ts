/** A program as `machines()` has validated it. */
import type { Recording } from '../history/recorder.ts';

export interface Program {
  /** The absolute path of the entry file. */
  readonly main: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly cwd: string;
  /** The folder of the program's package. */
  readonly root: string;
  /** The folder to which the file names in repros are relative. */
  readonly seenFrom: string;
  /** The recorders that turn the program's calls into the history. */
  readonly records: readonly Recording[];
}

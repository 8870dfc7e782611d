/**
 * The messages between `assertHolds` and the process that searches files. The first request is the process's command line. The
 * process may end after any search, with that search's exit code. Otherwise it marks the end of its output on both streams, and reads
 * the next request as a line of JSON.
 */

/** The environment variable for `outlineFile`. If it is set, the command searches for a test. */
export const OUTLINE_VARIABLE = 'ORRERY_OUTLINE_FILE';

export interface SearchRequest {
  /** The arguments of the `orrery` command. */
  readonly argv: readonly string[];
  readonly cwd: string;
  /** The file for the search's outline. No two requests have the same. */
  readonly outlineFile: string;
}

/** Follows the output of a search and the one digit of its exit code. */
export const endMarkOf = ({ outlineFile }: SearchRequest): string => `\0${outlineFile}\0`;

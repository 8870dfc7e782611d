/**
 * The messages between `assertHolds` and the process that searches files. The first request is the process's command line. The
 * process may end after any search, with that search's exit code. Otherwise it marks the end of its output on both streams, and reads
 * the next request as a line of JSON.
 */
import type { Outline } from '../../reports/model/report.ts';
import type { FileCoverage } from '../../sim/search/coverage/line-coverage.ts';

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

/** The content of `outlineFile`. */
export interface SearchResult {
  readonly outline: Outline;
  /** With absolute paths. */
  readonly files: readonly FileCoverage[];
}

/** Returns the file that lists the paths which a search has used, one in each line. It also exists if the scenario fails to load. */
export const usedFilesList = (outlineFile: string): string => `${outlineFile}.used`;

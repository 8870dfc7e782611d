/** Says whether this process searches for `assertHolds` or for `search --watch`. Its threads inherit the variables. */
import { appendFileSync } from 'node:fs';
import type { Caller } from '../../harness/host/option-names.ts';
import { OUTLINE_VARIABLE, usedFilesList } from '../../harness/host/search-process.ts';
import { hasNodeFlags } from './run-thread.ts';

/** The environment variable that has a `WatchSession` as JSON. */
export const WATCH_VARIABLE = 'ORRERY_WATCH';

/** What all searches of one `search --watch` have in common. */
export interface WatchSession {
  /** The scenario's file, with `#name` if it has several. */
  readonly scenario: string;
  readonly seed: string;
  /** The time at which the command started. Older repros are not its failures. */
  readonly began: number;
  /** The file to which a search appends the paths that it uses, one in each line. */
  readonly usedFiles: string;
}

export const WATCH_SESSION = JSON.parse(process.env[WATCH_VARIABLE] ?? 'null') as WatchSession | null;

/** Returns the file in which `assertHolds` asks for the outline, because it shows the terminal's report to its user. */
export const outlineFile = (): string | undefined => process.env[OUTLINE_VARIABLE];

/** Reports to the caller the absolute paths of the files on which the result depends. Call it on the main thread. */
export function noteUsedFiles(paths: readonly string[]): void {
  const outline = outlineFile();
  const list = outline === undefined ? WATCH_SESSION?.usedFiles : usedFilesList(outline);
  if (list !== undefined) appendFileSync(list, paths.map((path) => `${path}\n`).join(''));
}

export const CALLER: Caller = outlineFile() === undefined ? {} : { isForTest: true };

/** Whether the process and its workers may run further searches. Programs change too much of a process for that. */
export const IS_REUSED: boolean = (CALLER.isForTest === true || WATCH_SESSION !== null) && !hasNodeFlags();

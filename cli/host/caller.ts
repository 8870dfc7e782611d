/** Returns whether this process searches for `assertHolds`. Its threads inherit the variable. */
import { appendFileSync } from 'node:fs';
import type { Caller } from '../../harness/host/option-names.ts';
import { OUTLINE_VARIABLE, usedFilesList } from '../../harness/host/search-process.ts';
import { hasNodeFlags } from './run-thread.ts';

/** Returns the file in which `assertHolds` asks for the outline, because it shows the terminal's report to its user. */
export const outlineFile = (): string | undefined => process.env[OUTLINE_VARIABLE];

/** Reports to `assertHolds` the absolute paths of the files on which its result depends. Call it on the main thread. */
export function noteUsedFiles(paths: readonly string[]): void {
  const file = outlineFile();
  if (file !== undefined) appendFileSync(usedFilesList(file), paths.map((path) => `${path}\n`).join(''));
}

export const CALLER: Caller = outlineFile() === undefined ? {} : { isForTest: true };

/** Whether the process and its workers may run further searches. Programs change too much of a process for that. */
export const IS_REUSED: boolean = CALLER.isForTest === true && !hasNodeFlags();

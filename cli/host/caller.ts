/** Returns whether this process searches for `assertHolds`. Its threads inherit the variable. */
import type { Caller } from '../../harness/host/option-names.ts';
import { OUTLINE_VARIABLE } from '../../harness/host/search-process.ts';
import { hasNodeFlags } from './run-thread.ts';

/** Returns the file in which `assertHolds` asks for the outline, because it shows the terminal's report to its user. */
export const outlineFile = (): string | undefined => process.env[OUTLINE_VARIABLE];

export const CALLER: Caller = outlineFile() === undefined ? {} : { isForTest: true };

/** Whether the process and its workers may run further searches. Programs change too much of a process for that. */
export const IS_REUSED: boolean = CALLER.isForTest === true && !hasNodeFlags();

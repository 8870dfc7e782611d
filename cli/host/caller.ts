/** Returns whether this process searches for `assertHolds`. Its threads inherit the variable. */
import type { Caller } from '../../harness/host/option-names.ts';

/** The file in which `assertHolds` asks for the outline, because it shows the terminal's report to its user. */
export const OUTLINE_FILE: string | undefined = process.env['ORRERY_OUTLINE_FILE'];

export const CALLER: Caller = OUTLINE_FILE === undefined ? {} : { isForTest: true };

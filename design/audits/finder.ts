/** A finder observes a run for one kind of diagnostic. */
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import type { Verdict } from '../../sim/index.ts';

/** Called when the run has ended. */
export type Finder = (verdicts: readonly Verdict[]) => readonly Warning[];

export const timesText = (count: number): string => (count === 1 ? 'once' : `${count} times`);

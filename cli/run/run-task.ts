/** What the main thread of `orrery run` asks of another one, and what it gets back: plain data, so that it can cross threads. */
import type { ReportEntry } from '../../reports/index.ts';

export interface RunTask {
  /** Name of the scenario, and how many of that name come before it in the user's file. */
  readonly name: string;
  readonly nth: number;
  /** The user's file as it was bundled, and as it was named; absent for a scenario that comes with orrery. */
  readonly source?: { readonly bundle: string; readonly given: string };
  /** The script for its page. */
  readonly pageScript?: string;
}

export interface RunAnswer {
  readonly entry: ReportEntry;
  /** What there is to write, in this order: as bytes, which cross threads without a copy. */
  readonly files: readonly (readonly [path: string, parts: readonly Uint8Array[]])[];
  /** What the scenario's own code has printed. */
  readonly printed: readonly (readonly [stream: 'stdout' | 'stderr', text: string])[];
}

/** The run has broken off, and its command with it. */
export interface RunBroken {
  readonly rule: string;
  /** With its place in the user's code. */
  readonly message: string;
}

/** Said by a thread once, when it can take tasks. */
export const READY = 'ready';

/**
 * The messages between the main thread of `orrery run` and its workers. They are plain data, so that they can cross
 * threads.
 */
import type { ReportEntry } from '../../reports/index.ts';

export interface RunTask {
  /** The name of the scenario. `nth` counts the earlier scenarios with that name in the user's file. */
  readonly name: string;
  readonly nth: number;
  /** The bundle of the user's file and its path as typed. It is absent for a bundled scenario. */
  readonly source?: { readonly bundle: string; readonly given: string };
  /** The script for its HTML report. */
  readonly pageScript?: string;
}

export interface RunResponse {
  readonly entry: ReportEntry;
  /** The files to write, in order. Their contents are bytes, which transfer between threads without a copy. */
  readonly files: readonly (readonly [path: string, parts: readonly Uint8Array[]])[];
  /** The output that the scenario's code printed. */
  readonly printed: readonly (readonly [stream: 'stdout' | 'stderr', text: string])[];
}

/** An error that ends the run and the command. */
export interface RunBroken {
  readonly rule: string;
  /** The message, with its location in the user's code. */
  readonly message: string;
}

/** A worker sends this once, when it is ready for tasks. */
export const READY = 'ready';

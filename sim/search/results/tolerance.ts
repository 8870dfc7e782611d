/** The result of a measurement of tolerances. */
import type { TimingKind } from '../../base/timing-kinds.ts';

export const UNTESTED_REASONS = ['excluded', 'no-wall-clock', 'no-fault', 'no-verdict', 'stopped'] as const;

/** The result for one kind of bad timing. Amounts are in µs, or ppm for drift. */
export interface Tolerance {
  readonly kind: TimingKind;
  /** The smallest amount that has failed. `index` is that of its finding. */
  readonly failed?: {
    readonly amount: number;
    readonly check: string;
    readonly index: number;
    /** Whether the scenario bounds this kind, and the example is within all its bounds. */
    readonly isWithinAssumptions: boolean;
  };
  /** The last search: its evaluated `schedules`, the largest amount that had an effect, and the schedules that `reached` it. */
  readonly noFailure?: { readonly amount: number; readonly schedules: number; readonly reached: number };
  /** The bound to assume. An ordinary search has passed under the suggested bounds of all kinds together. */
  readonly suggested?: number;
  /** Set if there is neither `failed` nor `noFailure`. */
  readonly notTested?: (typeof UNTESTED_REASONS)[number];
}

export interface Tolerances {
  /** Empty if the system fails without bad timing. */
  readonly kinds: readonly Tolerance[];
  readonly failsWithoutBadTiming: boolean;
  /** The checks whose violations do not count. */
  readonly ignoredChecks: readonly string[];
}

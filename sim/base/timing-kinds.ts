/** The kinds of bad timing that a scenario can bound, and that a search measures. */
import { ms } from './time.ts';

/**
 * - `skew`: the difference between the errors of any two wall clocks at any two times, including accumulated drift, in µs
 * - `drift`: the rate error of one clock, in parts per million
 * - `pause`: the time for which a node is suspended, in µs
 * - `delay`: the time that faults add to one message, in µs
 */
export const TIMING_KINDS = ['skew', 'drift', 'pause', 'delay'] as const;
export type TimingKind = (typeof TIMING_KINDS)[number];

/** The largest amount of each kind of bad timing. */
export type TimingBounds = Readonly<Partial<Record<TimingKind, number>>>;

/** The field of `nemesis.limits` that bounds each kind. */
export const TIMING_LIMITS = {
  skew: 'maxClockSkew',
  drift: 'maxClockDriftPpm',
  pause: 'maxPause',
  delay: 'maxMessageDelay',
} as const;

/** The amounts that any real system has. A failure with no more than these does not need bad timing. */
export const MILD_TIMING: Required<TimingBounds> = { skew: ms(1), drift: 20, pause: ms(1), delay: ms(1) };

interface Measured {
  readonly kind: TimingKind;
  readonly failed?: { readonly isWithinAssumptions: boolean };
}

/** Returns whether a kind has failed, and the declared bounds do not exclude that yet. */
export const needsBound = ({ kind, failed }: Measured, declared: TimingBounds): boolean =>
  failed !== undefined && (failed.isWithinAssumptions || declared[kind] === undefined);

/** Resource limits for a run. They stop a runaway design with a clear error, so that it cannot hang a search. */
import { rejectUnknownFields } from '../base/known-fields.ts';
import { wholeNumber } from '../base/numbers.ts';
import { hours, parsePeriod, s, type Duration, type Micros } from '../base/time.ts';

/** The resource limits of a run. */
export interface Limits {
  /**
   * The maximum number of events in one run.
   * @defaultValue `50_000_000`
   */
  readonly maxEvents: number;
  /**
   * The maximum virtual time of a run.
   * @defaultValue 1,000 hours.
   */
  readonly maxTime: Micros;
  /**
   * The maximum number of pending events.
   * @defaultValue 2^24 − 1
   */
  readonly maxPending: number;
  /**
   * The maximum number of events at one instant. A run that exceeds it is considered a livelock.
   * @defaultValue `1_000_000`
   */
  readonly maxEventsAtOneInstant: number;
  /**
   * The wall-clock time after which one event, a function such as `build`, or the final checks are considered an endless loop,
   * such as `'1m'`. It does not limit the whole run.
   * @defaultValue `'10s'`, or under the command line only `--timeout`.
   */
  readonly eventTimeout?: Duration | undefined;
}

export const DEFAULT_EVENT_TIMEOUT = s(10);

/** The limits of a run that specifies none. */
export const DEFAULT_LIMITS: Limits = {
  maxEvents: 50_000_000,
  maxTime: hours(1_000),
  maxPending: 0xff_ffff,
  maxEventsAtOneInstant: 1_000_000,
};

/**
 * Fills in the default limits.
 * @throws ConfigError if a limit is not a positive integer or duration.
 */
export function limitsFrom(given: Partial<Limits> = {}): Limits {
  rejectUnknownFields(given, [...Object.keys(DEFAULT_LIMITS), 'eventTimeout'], 'limits');
  const limits = { ...DEFAULT_LIMITS, ...given };
  for (const [field, value] of Object.entries(limits) as [string, number][]) {
    if (field !== 'eventTimeout') wholeNumber(value, `limits.${field}`);
    else if (value !== undefined) parsePeriod(value, 'limits.eventTimeout');
  }
  return limits;
}

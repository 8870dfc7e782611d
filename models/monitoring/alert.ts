/**
 * Alerts with Prometheus semantics: a condition is evaluated periodically, must hold for some time before the alert
 * fires, and can keep it firing for some time after it ends.
 */
import { checkOptions, numberWithin, parseDuration, parsePeriod, checkFraction } from '../../sim/index.ts';
import type { Duration, Micros, OptionFields } from '../../sim/index.ts';

export interface AlertTiming {
  /**
   * How long the condition must hold before the alert fires.
   * @defaultValue `0`
   */
  readonly for?: Duration;
  /**
   * How long the alert keeps firing after the condition has ended.
   * @defaultValue `0`
   */
  readonly keepFiringFor?: Duration;
}

/** Returns the error rate in the last `window`, or undefined if there were no requests. */
export type FailedShare = (window: Micros) => number | undefined;

export interface AlertRule {
  readonly name: string;
  /** The longest window that the condition uses. */
  readonly window: Micros;
  readonly isTrue: (failed: FailedShare) => boolean;
  readonly for: Micros;
  readonly keepFiringFor: Micros;
}

/** The state of one alert, as plain data. */
export interface AlertState {
  /** The time at which the condition became true. */
  since?: Micros;
  firing: boolean;
  /** The time at which the condition ended, if the alert is still firing. */
  ended?: Micros;
}

/** Returns the state of an alert after an evaluation at time `at`. */
export function nextAlertState(
  { since, firing, ended }: AlertState,
  isTrue: boolean,
  at: Micros,
  rule: Pick<AlertRule, 'for' | 'keepFiringFor'>,
): AlertState {
  if (isTrue) {
    const began = since ?? at;
    return { since: began, firing: firing || at - began >= rule.for };
  }
  const over = ended ?? at;
  return firing && at - over < rule.keepFiringFor
    ? { ...(since === undefined ? {} : { since }), firing, ended: over }
    : { firing: false };
}

export interface FailingAlertOptions extends AlertTiming {
  /** The name of the alert. */
  readonly name: string;
  /** The error rate above which the alert fires, from 0 to 1. */
  readonly share: number;
  /** The window over which the error rate is measured. */
  readonly over: Duration;
}

const FAILING_ALERT_OPTIONS: OptionFields<FailingAlertOptions> = {
  name: 'the name of the alert',
  share: 'a fraction from 0 to 1',
  over: 'a duration',
  for: true,
  keepFiringFor: true,
};

/**
 * Creates an alert that fires when the error rate over a window exceeds a threshold.
 * @throws ConfigError if an option is invalid.
 */
export function failingAlert(options: FailingAlertOptions): AlertRule {
  checkOptions(options, FAILING_ALERT_OPTIONS, 'failingAlert');
  const share = checkFraction(options.share, 'failingAlert.share');
  const window = parsePeriod(options.over, 'failingAlert.over');
  return {
    name: options.name,
    window,
    isTrue: (failed) => (failed(window) ?? 0) > share,
    ...timingOf(options, 'failingAlert'),
  };
}

export interface BurnRateAlertOptions extends AlertTiming {
  /** The name of the alert. */
  readonly name: string;
  /** The SLO: the fraction of requests that should succeed, such as 0.999. */
  readonly objective: number;
  /** The burn rate above which the alert fires. For example, 14.4 spends 2% of a monthly error budget in an hour. */
  readonly threshold: number;
  /** The long window over which the burn rate is measured. */
  readonly long: Duration;
  /**
   * The short window, in which the burn rate must also be exceeded, so that the alert clears quickly.
   * @defaultValue A twelfth of `long`.
   */
  readonly short?: Duration;
}

const BURN_RATE_ALERT_OPTIONS: OptionFields<BurnRateAlertOptions> = {
  name: 'the name of the alert',
  objective: 'a fraction such as 0.999',
  threshold: 'a number above 0',
  long: 'a duration',
  short: true,
  for: true,
  keepFiringFor: true,
};

/**
 * Creates an SLO burn-rate alert, which fires when the error budget is being spent too fast over both a long and a
 * short window (Google's SRE Workbook, chapter 5).
 * @throws ConfigError if an option is invalid.
 */
export function burnRateAlert(options: BurnRateAlertOptions): AlertRule {
  checkOptions(options, BURN_RATE_ALERT_OPTIONS, 'burnRateAlert');
  const { name, threshold } = options;
  const objective = numberWithin(options.objective, 'burnRateAlert.objective', { min: 0, below: 1 }, 'a fraction');
  numberWithin(threshold, 'burnRateAlert.threshold', { above: 0 });
  const long = parsePeriod(options.long, 'burnRateAlert.long');
  const short = options.short === undefined ? Math.ceil(long / 12) : parsePeriod(options.short, 'burnRateAlert.short');
  const most = threshold * (1 - objective);
  const isTrue = (failed: FailedShare): boolean => [long, short].every((window) => (failed(window) ?? 0) > most);
  return { name, window: Math.max(long, short), isTrue, ...timingOf(options, 'burnRateAlert') };
}

const timingOf = (timing: AlertTiming, where: string): Pick<AlertRule, 'for' | 'keepFiringFor'> => ({
  for: parseDuration(timing.for ?? 0, `${where}.for`),
  keepFiringFor: parseDuration(timing.keepFiringFor ?? 0, `${where}.keepFiringFor`),
});

/**
 * Clock faults. They never affect virtual time itself. Each node has a wall clock, which `ntp` may correct, and a
 * monotonic clock, which drives its timers and deadlines.
 */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { TimedOnNode } from './options.ts';
import { plan } from './plan.ts';

export interface ClockOffsetOptions extends TimedOnNode {
  /** The amount by which the wall clock is ahead, or behind if negative: `'-250ms'`. It must not be 0. */
  readonly by: Duration;
}

/**
 * Skews a node's wall clock by a fixed offset for the duration of the fault (clock skew). NTP does not correct it, as
 * if the time source were wrong. Timers are not affected.
 *
 * Other names: clock skew, clockSkew.
 */
export const clockOffset = (fault: ClockOffsetOptions): FaultOf<'clock-offset'> => plan('clock-offset', fault);

export interface ClockStepOptions extends TimedOnNode {
  /** The size of the jump forwards, or backwards if negative: `'-250ms'`. It must not be 0. */
  readonly by: Duration;
}

/**
 * Makes a node's wall clock jump once. It stays wrong until the node's NTP client, if any, corrects it. With `for`, it
 * jumps back at the end regardless of NTP, so a corrected clock is then wrong in the other direction. Timers are not
 * affected.
 */
export const clockStep = (fault: ClockStepOptions): FaultOf<'clock-step'> => plan('clock-step', fault);

export interface ClockDriftOptions extends TimedOnNode {
  /**
   * The drift in parts per million: positive for a fast clock, negative for a slow one. For example, 200 gains 200 µs
   * per second. The range is -1,000,000 (stopped) to 1,000,000 (twice as fast).
   */
  readonly ppm: number;
}

/**
 * Makes a node's oscillator run fast or slow (clock drift), which affects both clocks and all timers and deadlines. The
 * accumulated error remains after the fault, although NTP corrects the wall clock.
 */
export const clockDrift = (fault: ClockDriftOptions): FaultOf<'clock-drift'> => plan('clock-drift', fault);

export interface ClockFreezeOptions extends TimedOnNode {
  /** The clock to stop. Stopping the monotonic clock also stops timers and deadlines. */
  readonly clock: 'wall' | 'monotonic' | 'both';
}

/**
 * Stops a node's clock while the node keeps running. Afterwards the clock resumes from where it stopped, so it stays
 * behind. NTP still sets a frozen wall clock; add `ntpLoss` to prevent that.
 */
export const clockFreeze = (fault: ClockFreezeOptions): FaultOf<'clock-freeze'> => plan('clock-freeze', fault);

/**
 * Cuts a node's NTP client off from its servers, so that the wall clock is not corrected. It has no effect on a node
 * without `ntp`.
 */
export const ntpLoss = (fault: TimedOnNode): FaultOf<'ntp-loss'> => plan('ntp-loss', fault);

/**
 * Faults of node clocks. True time is not touched. Each node has a wall clock, which `ntp` may correct, and a monotonic one, on which its
 * timers and deadlines run.
 */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { TimedOnNode } from './options.ts';
import { plan } from './plan.ts';

export interface ClockOffsetOptions extends TimedOnNode {
  /** What the wall clock reads too much; too little, when negative: `'-250ms'`. Not 0. */
  readonly by: Duration;
}

/**
 * Makes a node's wall clock wrong by `by` as long as the fault lasts, and NTP does not see it, as when its source lies. Timers are not
 * touched.
 */
export const clockOffset = (fault: ClockOffsetOptions): FaultOf<'clock-offset'> => plan('clock-offset', fault);

export interface ClockStepOptions extends TimedOnNode {
  /** How far it jumps forwards; backwards, when negative: `'-250ms'`. Not 0. */
  readonly by: Duration;
}

/**
 * Makes a node's wall clock jump once. It stays wrong until the node's NTP client, if it has one, corrects it. With `for` it jumps back
 * at the end, whatever NTP has done: a clock that was corrected is then wrong the other way. Timers are not touched.
 */
export const clockStep = (fault: ClockStepOptions): FaultOf<'clock-step'> => plan('clock-step', fault);

export interface ClockDriftOptions extends TimedOnNode {
  /**
   * Parts per million by which it runs fast; slow, when negative. 200 gains 200 µs a second. From -1,000,000, which stops it, to 1,000,000,
   * twice as fast.
   */
  readonly ppm: number;
}

/**
 * Makes a node's oscillator run fast or slow, and with it both clocks and all timers and deadlines. What the clocks are off by at the end
 * they stay off by; NTP corrects the wall clock.
 */
export const clockDrift = (fault: ClockDriftOptions): FaultOf<'clock-drift'> => plan('clock-drift', fault);

export interface ClockFreezeOptions extends TimedOnNode {
  /** Which clock stands still. With the monotonic one so do timers and deadlines. */
  readonly clock: 'wall' | 'monotonic' | 'both';
}

/**
 * Stops a node's clock, which goes on at the end from where it stood, and so is behind from then on. The node itself runs. NTP sets a wall
 * clock also while it stands still; add `ntpLoss` where it shall not.
 */
export const clockFreeze = (fault: ClockFreezeOptions): FaultOf<'clock-freeze'> => plan('clock-freeze', fault);

/** Keeps a node's NTP client from its servers: nobody corrects the wall clock. No effect on a node without `ntp`. */
export const ntpLoss = (fault: TimedOnNode): FaultOf<'ntp-loss'> => plan('ntp-loss', fault);

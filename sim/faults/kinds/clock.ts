/** The data types of clock faults. The constructor with the same name as each kind documents its behaviour. */
import type { Lasting, OnNode } from './timing.ts';

/** The data of a `clockOffset` fault. */
export type ClockOffsetFault = Lasting &
  OnNode & {
    readonly kind: 'clock-offset';
    /** The amount by which the wall clock is ahead, in µs, or behind if negative. */
    readonly by: number;
  };

/** The data of a `clockStep` fault. */
export type ClockStepFault = Lasting &
  OnNode & {
    readonly kind: 'clock-step';
    /** The size of the wall clock's jump forwards, in µs, or backwards if negative. */
    readonly by: number;
  };

/** The data of a `clockDrift` fault. */
export type ClockDriftFault = Lasting &
  OnNode & {
    readonly kind: 'clock-drift';
    /** The drift of both clocks in parts per million: positive if fast, negative if slow. */
    readonly ppm: number;
  };

/** The data of a `clockFreeze` fault. */
export type ClockFreezeFault = Lasting &
  OnNode & {
    readonly kind: 'clock-freeze';
    /** The clock that is stopped. */
    readonly clock: 'wall' | 'monotonic' | 'both';
  };

/** The data of an `ntpLoss` fault. */
export type NtpLossFault = Lasting & OnNode & { readonly kind: 'ntp-loss' };

export type ClockFault = ClockOffsetFault | ClockStepFault | ClockDriftFault | ClockFreezeFault | NtpLossFault;

/**
 * The time that a rate limiting policy sees. Policies require that it never decreases. On the wall clock, a forward jump
 * counts as elapsed time and a backward jump as none, like `max(0, now - last)` in a token bucket script for Redis.
 */
import type { Context, Micros } from '../../sim/index.ts';
import type { ClockName } from '../base/clock-option.ts';

export interface PolicyTimeState {
  /** The last reading of the wall clock, and the policy's time then. Absent until the node's clocks have differed. */
  wall?: { reading: Micros; time: Micros };
}

export function policyTime(state: PolicyTimeState, name: ClockName, { clock }: Pick<Context, 'clock'>): Micros {
  if (name === 'monotonic') return clock.monotonic;
  const reading = clock.wall;
  if (state.wall === undefined) {
    if (reading === clock.monotonic) return reading;
    state.wall = { reading, time: Math.max(reading, clock.monotonic) };
  }
  state.wall.time += Math.max(0, reading - state.wall.reading);
  state.wall.reading = reading;
  return state.wall.time;
}

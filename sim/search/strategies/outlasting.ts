/** Samples the length of a fault from the timers that a run has shown. */
import type { Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Stage } from './drills.ts';

/** The time in which a timer's effect follows its expiry. */
const MARGIN: Micros = 100_000;

/** Returns a length of at most `maxLength` that outlasts one of the timers, or undefined if all are too long. */
export function outlastingLength(
  timers: readonly Micros[],
  which: NonNullable<Stage['outlasts']>,
  maxLength: Micros,
  random: RandomStream,
): Micros | undefined {
  const fitting = timers.filter((timer) => timer < maxLength);
  if (fitting.length === 0) return undefined;
  const timer = which === 'longest' ? Math.max(...fitting) : random.pick(fitting);
  // A periodic check can need two rounds, and so can a timeout with a retry.
  const rounds = random.pick([1, 2]) + random.next() / 2;
  return Math.min(maxLength, Math.floor(rounds * timer) + MARGIN);
}

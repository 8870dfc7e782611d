/** Says in which part of the run a search has injected faults. */
import type { Micros } from '../../sim/base/time.ts';
import type { Coverage } from '../../sim/search/coverage/coverage.ts';
import { counted } from '../../explain/base/quantity.ts';

const seconds = (time: Micros): string => `${Number((time / 1_000_000).toFixed(time < 1_000_000 ? 3 : 1))} s`;

/** Returns no line if no schedule had a fault, and for a search file from before release 0.6.0. */
export function faultTimeTexts({ faultTimes }: Coverage, countsStorms = true): string[] {
  if (faultTimes === undefined) return [];
  const { from, until, duration, extension, storms } = faultTimes;
  const extended = extension === 0 ? '' : `, with ${seconds(extension)} added for recovery`;
  const count = storms === 0 || !countsStorms ? '' : `; ${counted(storms, 'storm')}`;
  return [`from ${seconds(from)} to ${seconds(until)} of ${seconds(duration)}${extended}${count}`];
}

/** Describes when a failure became inevitable, as text and as a sparkline. */
import type { Inevitability, InevitabilityPoint } from '../../sim/search/results/inevitability.ts';
import { instant, roundedPercent } from '../../explain/base/quantity.ts';

const BARS = ['▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'] as const;

/** Returns a sparkline of the fraction of resampled runs that failed at each time: `▁▁▂▅███`. */
export const barsOf = ({ points }: Inevitability): string =>
  points.map(({ estimate }) => BARS[Math.round(estimate * (BARS.length - 1))]).join('');

/**
 * Describes the point of no return: `inevitable from 4.1234 s`. The last sampled time is usually the failure itself, so
 * it does not count as one.
 */
export function noReturnText({ points, pointOfNoReturn, complete }: Inevitability): string {
  const cut = complete ? '' : ' (interrupted)';
  const last = points.at(-1);
  if (last === undefined) return `no runs were resampled${cut}`;
  if (pointOfNoReturn === undefined || (pointOfNoReturn === last.at && last.at > 0))
    return `avoidable until it happens${cut}`;
  if (pointOfNoReturn === 0) return `inevitable from the start: every resampled run fails${cut}`;
  return `inevitable from ${instant(pointOfNoReturn)}${cut}`;
}

/** Describes the sampling: `9 points from 0.0000 s to 6.4224 s, 20 runs each`. */
export function spanText({ points }: Inevitability): string {
  const first = points[0];
  const last = points.at(-1);
  if (first === undefined || last === undefined) return '';
  const futures = first.runs === 1 ? '1 run each' : `${first.runs} runs each`;
  return `${points.length} points from ${instant(first.at)} to ${instant(last.at)}, ${futures}`;
}

/** Returns the table cells for one point: `1.2000 s`, `3 of 20`, `15 % (5 %–36 %)`. */
export const pointCells = ({
  at,
  runs,
  violated,
  estimate,
  low,
  high,
}: InevitabilityPoint): [string, string, string] => [
  instant(at),
  `${violated} of ${runs}`,
  `${roundedPercent(estimate)} (${roundedPercent(low)}–${roundedPercent(high)})`,
];

export const POINT_HEADS = ['resampled from', 'failing runs', 'probability (95 % CI)'] as const;

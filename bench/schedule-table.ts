/** Formats the schedule table: schedules per processor second for each scenario, and the ratio to another build. */
import { geometricMean } from './base/statistics.ts';
import { columns } from './columns.ts';
import type { ScheduleLine } from './base/row.ts';

const HEADER = ['random schedules', 'measured', 'µs per event', 'per CPU second'];
const COMPARED = ['other build', 'ratio', '(min–max)'];
const LEFT = new Set([0]);

const comparison = (rate: number, other: number): string[] => [other.toFixed(1), `${(rate / other).toFixed(2)}×`];

function cellsOf({ scenario, schedules, events, rate, other }: ScheduleLine): string[] {
  const own = [scenario, String(schedules), ((1e6 * schedules) / rate / events).toFixed(1), rate.toFixed(1)];
  if (other === undefined) return own;
  const { min, max } = other.ratios;
  return [...own, ...comparison(rate, other.rate), `(${min.toFixed(2)}–${max.toFixed(2)})`];
}

export function scheduleTable(lines: readonly ScheduleLine[]): string {
  const mean = geometricMean(lines.map(({ rate }) => rate));
  const others = lines.flatMap(({ other }) => other?.rate ?? []);
  const [header, compared] = others.length === 0 ? [[], []] : [COMPARED, comparison(mean, geometricMean(others))];
  const total = ['geometric mean', '', '', mean.toFixed(1), ...compared];
  return columns([[...HEADER, ...header], ...lines.map(cellsOf), total], LEFT);
}

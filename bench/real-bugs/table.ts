/** Formats the results of one half of the cases. */
import { geometricMean, median } from '../base/statistics.ts';
import { columns } from '../columns.ts';
import type { Measurement } from './search.ts';

/** The searches of one case. `affected` and `base` have one per seed. A part that was not measured is empty. */
export interface Row {
  readonly name: string;
  readonly affected: readonly Measurement[];
  readonly base: readonly Measurement[];
  readonly fixed: readonly Measurement[];
}

/** A miss counts as infinite, so the median is finite only if most seeds find the bug. */
const medianOf = (searches: readonly Measurement[], field: 'schedules' | 'seconds'): number =>
  searches.length === 0 ? Infinity : median(searches.map((one) => (one.found === undefined ? Infinity : one[field])));

const isFound = (searches: readonly Measurement[]): boolean => medianOf(searches, 'schedules') < Infinity;

function cellsOf(searches: readonly Measurement[]): string[] {
  if (searches.length === 0) return ['', '', ''];
  const seeds = `${searches.filter(({ found }) => found !== undefined).length}/${searches.length}`;
  if (!isFound(searches)) return [seeds, 'missed', ''];
  return [seeds, String(medianOf(searches, 'schedules')), medianOf(searches, 'seconds').toFixed(1)];
}

function totalsOf(rows: readonly Row[]): string[] {
  const lines = (['affected', 'base'] as const).flatMap((part) => {
    const measured = rows.map((row) => row[part]).filter((searches) => searches.length > 0);
    const build = part === 'base' ? 'The base' : 'This build';
    return measured.length === 0 ? [] : [`${build} finds ${measured.filter(isFound).length} of ${measured.length}.\n`];
  });
  const both = rows.filter(({ affected, base }) => isFound(affected) && isFound(base));
  if (both.length === 0) return lines;
  const ratio = (field: 'schedules' | 'seconds'): string =>
    geometricMean(both.map(({ affected, base }) => medianOf(affected, field) / medianOf(base, field))).toFixed(2);
  const ratios = `${ratio('schedules')} × the base's schedules, ${ratio('seconds')} × its processor time`;
  return [...lines, `Geometric mean of the ${both.length} that both find: ${ratios}.\n`];
}

export function halfTable(half: string, rows: readonly Row[]): string {
  const baseHead = rows.some(({ base }) => base.length > 0) ? ['base: seeds', 'schedules', 'CPU s'] : [];
  const body = rows.map(({ name, affected, base, fixed }) => [
    name,
    ...cellsOf(affected),
    fixed.map(({ others, schedules }) => `${others.length} in ${schedules}`).join(', '),
    ...cellsOf(base),
  ]);
  const head = [half, 'seeds', 'schedules', 'CPU s', 'findings if fixed', ...baseHead];
  return columns([head, ...body], new Set([0])) + totalsOf(rows).join('');
}

/** Formats the results of a group of cases: one half of one class. */
import { geometricMean, median } from '../base/statistics.ts';
import { columns } from '../columns.ts';
import type { BestProfile } from './best-profile.ts';
import { contentRows } from './contents.ts';
import type { Measurement } from './search.ts';

/** One search per seed. It is empty if the part was not measured. */
type Searches = readonly Measurement[];

export interface Row {
  readonly name: string;
  readonly affected: Searches;
  readonly fixed: Searches;
  /** The searches of each base build, in the order of `Setup.bases`. */
  readonly bases: readonly Searches[];
  readonly best?: BestProfile | undefined;
}

interface Setup {
  /** The budget of schedules per search. */
  readonly most: number;
  readonly bases: readonly string[];
}

interface Cost {
  readonly schedules: number;
  readonly seconds: number;
}

/** A miss costs the whole budget. If another finding ended the search early, its time is extrapolated. */
const costOf = ({ found, schedules, seconds }: Measurement, most: number): Cost =>
  found === undefined ? { schedules: most, seconds: (seconds * most) / schedules } : { schedules, seconds };

const combine = (costs: readonly Cost[], summarise: (values: number[]) => number): Cost => ({
  schedules: summarise(costs.map(({ schedules }) => schedules)),
  seconds: summarise(costs.map(({ seconds }) => seconds)),
});

function medianCost(searches: Searches, most: number): Cost {
  const costs = searches.map((search) => costOf(search, most));
  return combine(costs, median);
}

const countFinds = (searches: Searches): number => searches.filter(({ found }) => found !== undefined).length;

/** A build finds a bug if most seeds do. */
const isFound = (searches: Searches): boolean => 2 * countFinds(searches) > searches.length;

function cellsOf(searches: Searches, most: number): string[] {
  if (searches.length === 0) return ['', '', ''];
  const { schedules, seconds } = medianCost(searches, most);
  return [`${countFinds(searches)}/${searches.length}`, String(schedules), seconds.toFixed(1)];
}

function totalsOf(rows: readonly Row[], { most, bases }: Setup): string[] {
  const meanOf = (searchesOf: (row: Row) => readonly Searches[]): Cost => {
    const cheapest = (row: Row): Cost => {
      const costs = searchesOf(row).map((searches) => medianCost(searches, most));
      return combine(costs, (values) => Math.min(...values));
    };
    return combine(rows.map(cheapest), geometricMean);
  };
  const own = rows.every(({ affected }) => affected.length > 0) ? meanOf((row) => [row.affected]) : undefined;
  const lineOf = (build: string, searchesOf: (row: Row) => readonly Searches[], compared?: Cost): string => {
    const { schedules, seconds } = meanOf(searchesOf);
    const finds = rows.filter((row) => searchesOf(row).some(isFound)).length;
    const mean = `${schedules.toFixed(1)} schedules and ${seconds.toFixed(1)} s`;
    const line = `${build} finds ${finds} of ${rows.length}, with a geometric mean of ${mean}.`;
    if (compared === undefined) return `${line}\n`;
    const scheduleRatio = (compared.schedules / schedules).toFixed(2);
    const timeRatio = (compared.seconds / seconds).toFixed(2);
    return `${line} This build needs ${scheduleRatio} × its schedules and ${timeRatio} × its time.\n`;
  };
  return [
    ...(own === undefined ? [] : [lineOf('This build', (row) => [row.affected])]),
    ...bases.map((base, i) => lineOf(base, (row) => row.bases.slice(i, i + 1), own)),
    ...(bases.length > 1 ? [lineOf('The best base of each case', (row) => row.bases, own)] : []),
  ];
}

export function groupTable(group: string, rows: readonly Row[], setup: Setup): string {
  const baseHeads = setup.bases.flatMap((base) => [`${base}: seeds`, 'schedules', 'CPU s']);
  const body = rows.map(({ name, affected, bases, fixed }) => [
    name,
    ...cellsOf(affected, setup.most),
    fixed.map(({ others, schedules }) => `${others.length} in ${schedules}`).join(', '),
    ...bases.flatMap((searches) => cellsOf(searches, setup.most)),
  ]);
  const head = [group, 'seeds', 'schedules', 'CPU s', 'findings if fixed', ...baseHeads];
  return columns([head, ...body], new Set([0])) + totalsOf(rows, setup).join('');
}

/** Compares the default search with the best single profile. If the default misses, its ratio is a lower bound. */
export function profileTable(rows: readonly Row[], { most }: Setup): string {
  const body = rows.map(({ name, affected, best }) => {
    if (best === undefined) return [name, 'none', '', ''];
    const ratio = (): string =>
      `${isFound(affected) ? '' : '> '}${(medianCost(affected, most).schedules / best.schedules).toFixed(1)}`;
    return [name, best.profile, String(best.schedules), affected.length > 0 ? ratio() : ''];
  });
  return columns([['case', 'best profile', 'schedules', 'default / best'], ...body], new Set([0, 1]));
}

/** Counts the contents of the default searches of the affected versions. */
export function contentsTable(rows: readonly Row[], { bases }: Setup): string {
  const builds = [
    rows.flatMap((row) => row.affected),
    ...bases.map((_, i) => rows.flatMap((row) => row.bases[i] ?? [])),
  ];
  const body = contentRows(builds.map((searches) => searches.flatMap(({ contents = [] }) => contents)));
  return body.length === 0 ? '' : columns([['default searches', 'this build', ...bases], ...body], new Set([0]));
}

/**
 * Measures how many schedules the strategies `random` and `alternate` need to find each mutant.
 *
 * Usage: node dist/bench/mutants.js [--only <mutant>]... [--seeds <searches per mutant, default 5>] [--shrink]
 */
import { parseArgs } from 'node:util';
import { ConfigError } from '../sim/index.ts';
import { columns } from './columns.ts';
import type { MutantSearchResult } from './mutants/search.ts';
import { searchMutant, limitOf } from './mutants/search-mutant.ts';
import type { Mutant } from './mutants/mutant.ts';
import { MUTANTS } from './mutants/mutants.ts';
import { median } from './base/statistics.ts';

const MINIMISE_RUNS = 100;
const HEADER = [
  'mutant',
  'scenario',
  'profile',
  'violated check',
  'random',
  'alternate',
  'most',
  'faults',
  'left',
  'seconds',
];
const LEFT = new Set([0, 1, 2, 3]);

function parsed() {
  try {
    return parseArgs({
      options: {
        only: { type: 'string', multiple: true },
        seeds: { type: 'string', default: '5' },
        shrink: { type: 'boolean', default: false },
      },
    }).values;
  } catch (error) {
    throw new ConfigError(
      'options',
      process.argv.slice(2).join(' '),
      `--only, --seeds and --shrink (${(error as Error).message})`,
    );
  }
}

function readOptions() {
  const { only, seeds, shrink } = parsed();
  const count = Number(seeds);
  if (!Number.isSafeInteger(count) || count < 1) throw new ConfigError('--seeds', seeds, 'an integer of at least 1');
  for (const name of only ?? [])
    if (!MUTANTS.some((mutant) => mutant.name === name)) throw new ConfigError('--only', name, 'the name of a mutant');
  return {
    shrink,
    mutants: MUTANTS.filter(({ name }) => only?.includes(name) ?? true),
    seeds: Array.from({ length: count }, (_, i) => `mutants/${i + 1}`),
  };
}

/** Returns the median number of schedules. A search without a finding counts as its limit. */
const medianOf = (results: readonly MutantSearchResult[]): number => median(results.map(({ schedules }) => schedules));

function rowOf(
  { name, scenario, profile, property }: Mutant,
  random: readonly MutantSearchResult[],
  both: readonly MutantSearchResult[],
): string[] {
  const [first] = both;
  const most = both.some(({ violated }) => violated === undefined)
    ? `> ${limitOf('alternate')}`
    : Math.max(...both.map(({ schedules }) => schedules));
  const seconds = median(both.map((one) => one.seconds)).toFixed(1);
  const cells = [medianOf(random), medianOf(both), most, first?.drawn ?? '–', first?.left ?? '–', seconds];
  return [name, scenario, profile, property, ...cells.map(String)];
}

async function searchMutants(): Promise<void> {
  const { mutants, seeds, shrink } = readOptions();
  const rows: string[][] = [];
  const medians: (readonly [random: number, both: number])[] = [];
  let missed = 0;
  for (const mutant of mutants) {
    const random = await searchMutant(mutant, seeds, 0);
    const both = await searchMutant(mutant, seeds, shrink ? MINIMISE_RUNS : 0, 'alternate');
    process.stderr.write(`${mutant.name}: ${medianOf(random)}, ${medianOf(both)}\n`);
    if (both.some(({ violated }) => violated === undefined)) missed++;
    rows.push(rowOf(mutant, random, both));
    medians.push([medianOf(random), medianOf(both)]);
  }
  const mean = (i: 0 | 1): string =>
    Math.exp(medians.reduce((sum, pair) => sum + Math.log(pair[i]), 0) / medians.length).toFixed(1);
  const worst = Math.max(...medians.map(([random, both]) => both / random)).toFixed(2);
  const lines = [
    columns([HEADER, ...rows], LEFT),
    `geometric mean of the medians: random ${mean(0)}, alternate ${mean(1)}; alternate needs at most ${worst} times as many`,
    `${mutants.length - missed} of ${mutants.length} mutants found from each of ${seeds.length} seeds within ${limitOf('alternate')} schedules`,
  ];
  process.stdout.write(`\n${lines.join('\n')}\n`);
  if (missed > 0) process.exitCode = 1;
}

try {
  await searchMutants();
} catch (error) {
  if (!(error instanceof ConfigError)) throw error;
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 2;
}

/**
 * A random search quickly breaks every naive bundled design, for any seed, and shrinks the schedule to a small one. The
 * designs are split between two files so that two workers can run them.
 */
import { afterAll, describe, expect, test } from '@jest/globals';
import {
  explore,
  profileNamed,
  readParams,
  replay,
  searchSchedules,
  type Finding,
  type Scenario,
  type SearchOptions,
} from '../../sim/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { inShard } from '../support/shard.ts';
import { checkTitle } from './named-check.ts';
import { SMALLEST } from './smallest-schedules.ts';

/** The number of seeds. Use `ORRERY_SEEDS=20` for a full validation. */
const SEEDS = Number(process.env.ORRERY_SEEDS ?? 5);
/** The number of seeds whose failure is also shrunk, which takes most of the time. Use `ORRERY_SHRINK=20` for all. */
const SHRUNK = Number(process.env.ORRERY_SHRINK ?? 1);
/** The default number of schedules of `orrery search`. */
const MAX_SCHEDULES = 1_000;

const naive = bundledScenarios.flatMap((scenario) => {
  const expected = scenario.expect(readParams(scenario.params));
  return expected.kind === 'violates' ? [{ name: scenario.name, scenario, properties: expected.checks }] : [];
});

interface MutantSearch {
  readonly schedules: number;
  /** The time until the first schedule that violated the check, excluding shrinking. */
  readonly seconds: number;
  readonly found: boolean;
  readonly finding: Finding | undefined;
}

function hunt(scenario: Scenario, property: string, seed: string, shrinks: boolean): MutantSearch {
  const options = { seed, profile: profileNamed('mixed'), strategy: 'random' as const, count: MAX_SCHEDULES };
  const began = performance.now();
  for (const { index, violated } of searchSchedules(scenario, options)) {
    if (!violated.includes(property)) continue;
    const seconds = (performance.now() - began) / 1000;
    const finding = shrinks ? minimised(scenario, property, { ...options, from: index, count: 1 }) : undefined;
    return { schedules: index + 1, seconds, found: true, finding };
  }
  return { schedules: MAX_SCHEDULES, seconds: (performance.now() - began) / 1000, found: false, finding: undefined };
}

function minimised(scenario: Scenario, property: string, options: SearchOptions): Finding | undefined {
  for (const event of explore(scenario, { ...options, minimiseRuns: 150 })) {
    if (event.kind === 'finding' && event.finding.property === property) return event.finding;
  }
  return undefined;
}

/** Returns the median, or the lower of the two middle values. */
const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[(values.length - 1) >> 1] ?? NaN;

/** Declares the tests for every second design, starting with the first or the second. */
export function describeNaiveDesigns(half: 0 | 1): void {
  const table: string[] = [];
  afterAll(() => {
    const head = [
      'scenario: property',
      'schedules: median',
      'most',
      'seconds: median',
      'most',
      'faults left: median',
      'most',
      'known',
    ];
    console.log([head.join(' | '), ...table].join('\n'));
  });

  describe.each(inShard(naive).filter((_, i) => i % 2 === half))('$name', ({ name, scenario, properties }) => {
    test.each(properties)(`is found to violate “%s” from each of ${SEEDS} seeds`, (expected) => {
      const property = checkTitle(scenario, expected);
      const smallest = SMALLEST[name]?.[property];
      if (smallest === undefined) throw new Error(`add the smallest schedule known to break “${property}” of ${name}`);
      const searches = Array.from({ length: SEEDS }, (_, k) => hunt(scenario, property, `naive/${k + 1}`, k < SHRUNK));
      const left = searches.slice(0, SHRUNK).map(({ finding }) => finding?.schedule.length ?? Infinity);
      const schedules = searches.map((one) => one.schedules);
      const seconds = searches.map((one) => one.seconds);
      const figures = [
        median(schedules),
        Math.max(...schedules),
        median(seconds).toFixed(2),
        Math.max(...seconds).toFixed(2),
      ];
      table.push([`${name}: ${property}`, ...figures, median(left), Math.max(...left), smallest].join(' | '));

      expect(searches.filter(({ found }) => !found)).toEqual([]);
      expect(left.filter((faults) => faults > 2 * smallest)).toEqual([]);
      const [first] = searches;
      expect(first?.finding?.necessity.filter(({ without }) => without === 'still fails')).toEqual([]);
      expect(first?.finding?.repro && replay(scenario, first.finding.repro).outcome).toBe('identical');
    });
  });
}

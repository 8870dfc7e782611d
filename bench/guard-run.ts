/** Runs the measurements of the speed guard. */
import { ConfigError } from '../sim/base/errors.ts';
import { best, checkRatios, middle, ratiosOf, REWRITE, type RatioCheck, type Ratios } from './guard.ts';
import type { Measured, Row, Scale } from './base/row.ts';

/**
 * These rows cover the engine's main paths: queue, timers, network, calls, flows, CPU, metrics and recording. Each is
 * compared with a bare loop, because a ratio between two engine paths would drop when the other one got faster.
 */
export const GUARDED = [
  'timers',
  'heartbeats-10000',
  'ring-100',
  'ring-10000',
  'mm1',
  'flows',
  'service',
  'group',
  'recorded-ring',
];

export const GUARD_SCALE: Scale = { rounds: 9, size: 0.2 };

/** The number of measurements that confirm a regression, and that make up a baseline. */
const TRIES = 3;

export type Measure = (row: Row) => Measured;

/**
 * Compares the rows with the baseline. `again` is called before a row is remeasured; without it, each row is measured
 * once.
 * @throws ConfigError if the baseline does not match the rows.
 */
export function guard(
  rows: readonly Row[],
  baseline: Ratios,
  measure: Measure,
  again?: (slower: readonly RatioCheck[]) => void,
): readonly RatioCheck[] {
  const names = rows.map(({ name }) => name);
  const gone = Object.keys(baseline).find((name) => !names.includes(name));
  if (gone !== undefined)
    throw new ConfigError('baseline', gone, `only rows that the guard measures (${names.join(', ')}), ${REWRITE}`);
  return rows.flatMap((row) => {
    const measured = [ratiosOf(measure(row).entries)];
    for (;;) {
      const ratioChecks = checkRatios(row.name, baseline, best(measured));
      const slower = ratioChecks.filter(({ ok }) => !ok);
      if (again === undefined || slower.length === 0 || measured.length === TRIES) return ratioChecks;
      again(slower);
      measured.push(ratiosOf(measure(row).entries));
    }
  });
}

/** Returns a baseline in which each ratio is the median of three measurements. */
export const newBaseline = (rows: readonly Row[], measure: Measure): Ratios =>
  Object.fromEntries(
    rows.map((row) => {
      const measurements = Array.from({ length: TRIES }, () => ratiosOf(measure(row).entries));
      return [row.name, middle(measurements)];
    }),
  );

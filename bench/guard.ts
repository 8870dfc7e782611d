/**
 * The speed guard compares the engine's speed ratios with a stored baseline.
 *
 * A ratio uses the fastest round of each side, because noise can only add time. The margin is wide because ratios
 * differ between processors, and a regression counts only after three measurements.
 */
import { columns } from './columns.ts';
import { ConfigError } from '../sim/base/errors.ts';
import type { Entry } from './base/row.ts';
import { median } from './base/statistics.ts';

/** The ratios, by row and by workload. */
export type Ratios = Readonly<Record<string, Readonly<Record<string, number>>>>;

export interface RatioCheck {
  readonly row: string;
  readonly work: string;
  readonly baseline: number;
  readonly measured: number;
  readonly ok: boolean;
}

/** A ratio below this fraction of its baseline is a regression. */
export const MARGIN = 0.6;

/** Returns the engine's speed relative to the reference, for each line that has one. */
export function ratiosOf(entries: readonly Entry[]): Readonly<Record<string, number>> {
  const ratios: Record<string, number> = {};
  for (const entry of entries) {
    if (entry.table === undefined && entry.cost !== undefined && entry.reference !== undefined)
      ratios[entry.work] = entry.reference.min / entry.cost.min;
  }
  return ratios;
}

type RowRatios = Readonly<Record<string, number>>;

/** Combines the measurements of one row, line by line. Throws if their lines differ. */
function combined(measurements: readonly RowRatios[], combine: (values: readonly number[]) => number): RowRatios {
  const [first = {}] = measurements;
  const values = (work: string): number[] =>
    measurements.map((ratios) => {
      const value = ratios[work];
      if (value === undefined) throw new Error(`a line that is not always there: ${work}`);
      return value;
    });
  return Object.fromEntries(Object.keys(first).map((work) => [work, combine(values(work))]));
}

export const best = (measurements: readonly RowRatios[]): RowRatios =>
  combined(measurements, (values) => Math.max(...values));

export const middle = (measurements: readonly RowRatios[]): RowRatios => combined(measurements, median);

/** The advice for a baseline that does not match. */
export const REWRITE = 'as npm run bench -- --write-baseline writes it';

/**
 * Compares a row with its baseline.
 * @throws ConfigError if the baseline has different lines.
 */
export function checkRatios(row: string, baseline: Ratios, measured: RowRatios): readonly RatioCheck[] {
  const before = baseline[row] ?? {};
  const gone = Object.keys(before).find((work) => measured[work] === undefined);
  if (gone !== undefined)
    throw new ConfigError(`baseline of row ${row}`, gone, `only lines that the row still has, ${REWRITE}`);
  return Object.entries(measured).map(([work, ratio]) => {
    const expected = before[work];
    if (expected === undefined)
      throw new ConfigError(`baseline of row ${row}`, expected, `a ratio for "${work}", ${REWRITE}`);
    return { row, work, baseline: expected, measured: ratio, ok: ratio >= MARGIN * expected };
  });
}

/**
 * Parses a baseline. `path` appears in error messages.
 * @throws ConfigError if it is invalid.
 */
export function readBaseline(text: string | undefined, path: string): Ratios {
  if (text === undefined) throw new ConfigError(path, undefined, `a file, ${REWRITE}`);
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    throw new ConfigError(path, (error as Error).message, `JSON, ${REWRITE}`);
  }
  const { ratios } = (parsed ?? {}) as { readonly ratios?: unknown };
  if (!isRecord(ratios)) throw new ConfigError(`${path}: ratios`, ratios, `ratios by row and by work, ${REWRITE}`);
  for (const [row, lines] of Object.entries(ratios)) {
    if (!isRecord(lines)) throw new ConfigError(`${path}: ratios.${row}`, lines, 'ratios by work');
    for (const [work, ratio] of Object.entries(lines)) {
      if (!(typeof ratio === 'number' && ratio > 0 && ratio < Infinity))
        throw new ConfigError(`${path}: ratios.${row}["${work}"]`, ratio, 'a number above 0');
    }
  }
  return ratios as Ratios;
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Rounds to three significant digits, which exceeds the precision of a ratio. */
const rounded = (ratio: number): number => Number(ratio.toPrecision(3));

export function baselineText(ratios: Ratios): string {
  const plain = Object.entries(ratios).map(([row, lines]): [string, RowRatios] => [
    row,
    Object.fromEntries(Object.entries(lines).map(([work, ratio]) => [work, rounded(ratio)])),
  ]);
  return `${JSON.stringify({ about: ABOUT, ratios: Object.fromEntries(plain) }, null, 2)}\n`;
}

const ABOUT = 'Speed as a multiple of the reference in the same run. Written by npm run bench -- --write-baseline.';

const times = (ratio: number): string => `${ratio.toPrecision(3)}×`;
const share = ({ measured, baseline }: RatioCheck): string => `${Math.round((100 * measured) / baseline)} %`;

const HEADER = ['row', 'work', 'baseline', 'measured', 'of it', ''];

/** Whether the row has become so much faster that its baseline is outdated. */
const isFaster = ({ measured, baseline }: RatioCheck): boolean => measured * MARGIN > baseline;

export function guardText(ratioChecks: readonly RatioCheck[]): string {
  const cells = ratioChecks.map((one) => [
    one.row,
    one.work,
    times(one.baseline),
    times(one.measured),
    share(one),
    !one.ok ? 'SLOWER' : isFaster(one) ? 'faster' : 'ok',
  ]);
  const slower = ratioChecks.filter(({ ok }) => !ok);
  const faster = ratioChecks.filter(isFaster).length;
  const endings = [
    ...slower.map(slowerText),
    ...(slower.length > 0
      ? []
      : [`all ${ratioChecks.length} ratios are at least ${MARGIN * 100} % of their baselines\n`]),
    ...(faster === 0 ? [] : [`${faster} far above: the baseline is to be written anew, ${REWRITE}\n`]),
  ];
  return `${columns([HEADER, ...cells], new Set([0, 1, 5]))}\n${endings.join('')}`;
}

const slowerText = (one: RatioCheck): string =>
  `SLOWER: ${one.row}, ${one.work}: ${times(one.measured)} of its reference's speed, ${share(one)} of the baseline ` +
  `${times(one.baseline)}; at least ${times(MARGIN * one.baseline)} (${MARGIN * 100} %) is asked\n`;

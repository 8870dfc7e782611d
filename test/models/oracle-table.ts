/**
 * Compares simulated values with published ones. The mean over seeds must be within the tolerance or four standard
 * errors, whichever is larger. `npm run validate` prints all comparisons as one table (test/support/one-table.js).
 */
import { expect } from '@jest/globals';
import { appendFileSync } from 'node:fs';

export interface Cell {
  /** The row, setting and quantity, as the source names them. */
  readonly name: string;
  readonly published: number;
  /** One value per seed. */
  readonly figures: readonly number[];
  /** The relative tolerance, such as 0.02 for 2 %. */
  readonly tolerance?: number;
  /** An absolute tolerance, in the unit of the value. */
  readonly absolute?: number;
}

export interface Compared {
  readonly line: string;
  readonly agrees: boolean;
}

export function compared({ name, published, figures, tolerance = 0, absolute }: Cell): Compared {
  const n = figures.length;
  const mean = figures.reduce((sum, x) => sum + x, 0) / n;
  const variance = figures.reduce((sum, x) => sum + (x - mean) * (x - mean), 0) / Math.max(1, n - 1);
  const error = 4 * Math.sqrt(variance / n);
  const allowed = Math.max(absolute ?? tolerance * Math.abs(published), n > 1 ? error : 0);
  const agrees = Math.abs(mean - published) <= allowed;
  const line = [
    name.replace(/^([A-Z]\d+) /, '[$1] ').padEnd(44),
    published.toPrecision(6).padStart(11),
    `${mean.toPrecision(6)} ± ${error.toPrecision(2)}`.padStart(22),
    agrees ? 'agrees' : `OFF BY ${(mean - published).toPrecision(2)}, ${allowed.toPrecision(2)} ALLOWED`,
  ].join('  ');
  return { line, agrees };
}

/** Expects that all agree; each is a line of the table. */
export function judge(cells: readonly Cell[]): void {
  const verdicts = cells.map(compared);
  for (const { line } of verdicts) printLine(line);
  expect(verdicts.filter(({ agrees }) => !agrees).map(({ line }) => line)).toEqual([]);
}

/** Adds a line to the table for a result that is not a number, such as a shape. */
export function printLine(line: string): void {
  const file = process.env['ORRERY_ORACLE_LINES'];
  if (file !== undefined) appendFileSync(file, `${line}\n`);
}

/** Returns `count` seeds that are named after the cell, so that cells are independent. */
export const seedsFor = (cell: string, count: number): readonly string[] =>
  Array.from({ length: count }, (_, i) => `${cell}/${i + 1}`);

/** Formats a parameter sweep as a table for the terminal. */
import type { SweepPoint } from '../../sim/experiment/sweep.ts';
import { formatConfiguration, sweepCells } from './rows.ts';
import { narrowIntervalWarning } from './interval-warning.ts';
import { textTable } from './text-table.ts';

/** Returns a table with one row for each parameter combination of a sweep. */
export function sweepText(places: readonly SweepPoint[]): string {
  const { head, rows } = sweepCells(places);
  const narrow = narrowIntervalWarning(places, places.map(formatConfiguration));
  return `${textTable(head, rows, 0)}${narrow === undefined ? '' : `\n\n${narrow}`}`;
}

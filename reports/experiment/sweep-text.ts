/** Formats a parameter sweep as a table for the terminal. */
import type { StabilityMap } from '../../sim/experiment/stability.ts';
import type { SweepPoint } from '../../sim/experiment/sweep.ts';
import { formatConfiguration, sweepCells } from './rows.ts';
import { narrowIntervalWarning } from './interval-warning.ts';
import { stabilityText } from './stability-text.ts';
import { paragraph, textTable } from './text-table.ts';

/** Returns a table with one row for each parameter combination of a sweep, followed by its stability map if there is one. */
export function sweepText(places: readonly SweepPoint[], stability?: StabilityMap): string {
  const { head, rows } = sweepCells(places);
  const narrow = narrowIntervalWarning(places, places.map(formatConfiguration));
  const parts = [textTable(head, rows, 0), narrow && paragraph(narrow), stability && stabilityText(stability, places)];
  return parts.filter((part) => part !== undefined).join('\n\n');
}

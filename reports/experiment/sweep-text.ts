/** Formats a parameter sweep as a table for the terminal. */
import type { SweepPlace } from '../../sim/experiment/sweep.ts';
import { placeText, sweepCells } from './rows.ts';
import { narrowText } from './narrow-text.ts';
import { textTable } from './text-table.ts';

export function sweepText(places: readonly SweepPlace[]): string {
  const { head, rows } = sweepCells(places);
  const narrow = narrowText(places, places.map(placeText));
  return `${textTable(head, rows, 0)}${narrow === undefined ? '' : `\n\n${narrow}`}`;
}

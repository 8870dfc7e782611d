/** Formats a comparison of two designs that ran with the same seeds. */
import type { Comparison } from '../../sim/experiment/compare.ts';
import { formatVerdictCounts } from './metric-text.ts';
import { comparisonCells } from './rows.ts';
import { narrowIntervalWarning } from './interval-warning.ts';
import { paragraph, textTable } from './text-table.ts';

/** Formats a comparison as a table with one row for each metric. `names` are the names of the two designs. */
export function comparisonText(comparison: Comparison, names: readonly [string, string]): string {
  const { head, rows } = comparisonCells(comparison, names);
  const { first, second } = comparison;
  const answers = ['verdicts', formatVerdictCounts(first.answers), formatVerdictCounts(second.answers), '', ''];
  const narrow = narrowIntervalWarning([first, second], names);
  return `${textTable(head, [...rows, answers], 1)}${narrow === undefined ? '' : `\n\n${paragraph(narrow)}`}`;
}

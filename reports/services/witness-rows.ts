/** The rows of data that prove a violation, such as the result of a `finalState` query. */
import { isRecord } from '../../sim/base/objects.ts';
import { truncate } from '../../sim/base/text.ts';
import type { SummaryTable } from '../summary/tables.ts';
import { canonicalJson } from '../../sim/base/values/json.ts';
import type { Witness } from '../../sim/check/core/verdict.ts';
import { counted } from '../../explain/base/quantity.ts';

type WitnessRow = Readonly<Record<string, unknown>>;

/** Returns `facts.rows`. The other facts about a final state count as one row. */
function witnessRows(witness: Witness | undefined): readonly WitnessRow[] {
  const { rows, kind: _kind, keysRead: _keysRead, ...others } = witness?.facts ?? {};
  if (Array.isArray(rows)) return rows.map((row: unknown) => (isRecord(row) ? row : { value: row }));
  return witness?.isFinalState === true && Object.keys(others).length > 0 ? [others] : [];
}

const MAX_COLUMNS = 12;
const MAX_CELL = 80;

function cellText(value: unknown): string {
  const text = typeof value === 'string' ? value : value === undefined ? '' : canonicalJson(value);
  return truncate(text, MAX_CELL);
}

/** Returns the first `max` rows of a witness as a table. */
export function witnessTable(witness: Witness | undefined, max: number): SummaryTable {
  const all = witnessRows(witness);
  const shown = all.slice(0, max);
  const columns = [...new Set(shown.flatMap((row) => Object.keys(row)))].slice(0, MAX_COLUMNS);
  const count = witness?.facts?.['rowCount'];
  const hidden = (typeof count === 'number' ? count : all.length) - shown.length;
  return {
    header: columns.map(cellText),
    rows: shown.map((row) => columns.map((column) => cellText(Object.hasOwn(row, column) ? row[column] : undefined))),
    notes: shown.length > 0 && hidden > 0 ? [`and ${counted(hidden, 'more row')}`] : [],
  };
}

/** Formats the ledger of a design: what acknowledged requests owe to each component, and what became of it. */
import type { LedgerRow } from '../../sim/run/audit.ts';
import { grouped } from '../../explain/base/quantity.ts';
import { MAX_COMPONENTS } from './components.ts';
import type { RunSummary } from './summary-data.ts';
import { NONE, omitted, table, type SummaryTable } from './tables.ts';

const COLUMNS = {
  repeated: 'done again',
  deadLettered: 'dead-lettered',
  pending: 'on its way',
  unknown: 'unknown',
  lost: 'lost',
  optionalLost: 'optional lost',
} as const;

const unfinished = ({ acknowledged, done, optionalLost }: LedgerRow): number => acknowledged - done + optionalLost;

/** If there are too many rows, it keeps those with the most unfinished work. */
export function ledgerTable({ ledger = [] }: RunSummary): SummaryTable {
  const worst = new Set(ledger.toSorted((a, b) => unfinished(b) - unfinished(a)).slice(0, MAX_COMPONENTS));
  const shown = ledger.filter((row) => worst.has(row));
  const fields = Object.keys(COLUMNS) as readonly (keyof typeof COLUMNS)[];
  const rows = shown.map((row) => [
    `${row.component}: ${row.unit}`,
    grouped(row.acknowledged),
    grouped(row.done),
    ...fields.map((field) => (row[field] === 0 ? NONE : grouped(row[field]))),
  ]);
  const losses = shown.flatMap(({ component, losses: own }) =>
    own.map(({ cause, count }) => ({ component, text: `${grouped(count)} ${cause}` })),
  );
  const notes = [...Map.groupBy(losses, ({ text }) => text)].map(
    ([text, same]) => `${same.map(({ component }) => component).join(', ')}: ${text}`,
  );
  const header = ['ledger', 'acknowledged to clients', 'done once', ...Object.values(COLUMNS)];
  return table(header, rows, [...notes, ...omitted(ledger.length - shown.length)]);
}

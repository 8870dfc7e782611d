/** Describes the rows that a transaction writes. */
import { formatEntry } from '../base/sentences.ts';

/** The prefix of the rows in which a database keeps idempotency keys. They are not the user's data. */
export const OPERATION_ROW = 'operation ';

/** Returns a noun phrase, such as `write a = 1, b = 2`, or undefined if the rows have no data of the user. */
export function formatRows(rows: readonly (readonly [key: string, value: unknown])[]): string | undefined {
  const own = rows.filter(([key]) => !key.startsWith(OPERATION_ROW));
  if (own.length === 0) return undefined;
  if (own.every(([, value]) => (value ?? null) === null))
    return `the deletion of ${own.map(([key]) => key).join(', ')}`;
  return `write ${own.map(([key, value]) => (typeof value === 'object' && value !== null ? key : formatEntry(key, value))).join(', ')}`;
}

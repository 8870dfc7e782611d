/** The range operations of a store whose engine keeps keys sorted. */
import type { RowRange, ScanRange } from './engine.ts';

export interface ScanProtocol {
  /** Returns a consistent snapshot of the rows in a range. */
  scan(range: ScanRange): { readonly rows: readonly (readonly [key: string, value: unknown])[] };
  /** Deletes all rows in a range atomically. */
  removeRange(range: RowRange): void;
}

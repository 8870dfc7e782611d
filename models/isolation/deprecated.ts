/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export type {
  /** @deprecated Use `RowsResponse`. */
  RowsResponse as RowsAnswer,
} from './store-protocol.ts';

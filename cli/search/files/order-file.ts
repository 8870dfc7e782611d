import type { OrderReport } from '../../../reports/index.ts';
import type { SearchFile } from '../../../harness/search/search-file.ts';

/** The result file of an order search. */
export interface OrderFile extends OrderReport, Pick<SearchFile, 'file' | 'given'> {
  readonly schemaVersion: 1;
  readonly kind: 'orders';
}

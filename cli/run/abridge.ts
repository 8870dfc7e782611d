/** Entries without what only documents read. Nine tenths of a result are its operations, and a command keeps all entries until its end. */
import type { Operation } from '../../sim/index.ts';
import { isBroken, type ReportEntry } from '../../reports/formats/entry.ts';

/**
 * What the list and the index of pages tell of the entry stays: everything of a run that is not as expected; of another its figures, and how
 * many operations it had.
 */
export function abridged(entry: ReportEntry): ReportEntry {
  if (isBroken(entry) || !entry.result.expectation.met) return entry;
  const { result } = entry;
  const operations: Operation[] = [];
  operations.length = result.operations.length;
  const metrics = { ...result.metrics, counters: [], gauges: [], histograms: [] };
  return { ...entry, result: { ...result, operations, metrics } };
}

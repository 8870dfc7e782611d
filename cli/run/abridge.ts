/**
 * Drops the data that only the JSON and JUnit reporters need. Operations make up 90% of a result, and a command keeps
 * all entries until it ends.
 */
import type { Operation } from '../../sim/index.ts';
import { isBroken, type ReportEntry } from '../../reports/formats/entry.ts';

/**
 * Keeps what the list reporter and the HTML index show: everything for a run with an unexpected outcome, and otherwise
 * the summary metrics and the number of operations.
 */
export function abridged(entry: ReportEntry): ReportEntry {
  if (isBroken(entry) || !entry.result.expectation.met) return entry;
  const { result } = entry;
  const operations: Operation[] = [];
  operations.length = result.operations.length;
  const metrics = { ...result.metrics, counters: [], gauges: [], histograms: [] };
  return { ...entry, result: { ...result, operations, metrics } };
}

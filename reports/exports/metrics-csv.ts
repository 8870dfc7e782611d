/**
 * Exports the metrics of a run as CSV (RFC 4180) with one value per line:
 * `scenario,seed,scope,name,kind,statistic,at_us,value`.
 *
 * `at_us` is the start of a time series bucket in µs of virtual time, and is empty for a whole-run value. Histograms
 * are in µs. A mark has one line for each change, with the state as its value.
 */

import type { RunResult } from '../../sim/run/result.ts';
import { csvLine } from '../base/csv.ts';

const HEADER = ['scenario', 'seed', 'scope', 'name', 'kind', 'statistic', 'at_us', 'value'];

/** Exports the metrics of one or more runs as CSV with a single header. Lines end with CRLF. */
export function metricsCsv(results: readonly RunResult[]): string {
  const lines = [HEADER, ...results.flatMap((result) => [...rowsOf(result)])];
  return lines.map(csvLine).join('');
}

type Cell = string | number;

function* rowsOf({ scenario, seed, metrics }: RunResult): Generator<readonly Cell[]> {
  const { counters, gauges, histograms, marks = [], figures = [] } = metrics;
  for (const { scope, name, value, series } of counters) {
    const at = [scenario, seed, scope, name, 'counter'];
    yield [...at, 'total', '', value];
    for (const [i, sum] of (series?.values ?? []).entries()) yield [...at, 'sum', i * (series?.bucketUs ?? 0), sum];
  }
  for (const { scope, name, value, mean, min, max, series } of gauges) {
    const at = [scenario, seed, scope, name, 'gauge'];
    for (const [statistic, amount] of Object.entries({ last: value, mean, min, max }))
      yield [...at, statistic, '', amount];
    for (const [i, level] of (series?.values ?? []).entries()) {
      yield [...at, 'mean', i * (series?.bucketUs ?? 0), level];
      yield [...at, 'max', i * (series?.bucketUs ?? 0), series?.max[i] ?? level];
    }
  }
  for (const { scope, name, summary } of histograms) {
    const at = [scenario, seed, scope, name, 'histogram'];
    for (const [statistic, amount] of Object.entries(summary)) yield [...at, statistic, '', amount as number];
  }
  for (const { scope, name, value } of figures) yield [scenario, seed, scope, name, 'figure', 'last', '', value ?? ''];
  for (const { scope, name, changes } of marks) {
    for (const [since, state] of changes) yield [scenario, seed, scope, name, 'mark', 'state', since, state];
  }
}

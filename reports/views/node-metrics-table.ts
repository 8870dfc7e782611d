/** Formats the metrics that each node reports at the end of a run. */
import type { RunResult } from '../../sim/run/result.ts';
import { grouped } from '../../explain/base/quantity.ts';
import { isMaelstromRun } from '../../explain/facts/maelstrom-run.ts';

export interface NodeMetricRows {
  readonly node: string;
  /** The node's metrics, sorted by name. */
  readonly metrics: readonly (readonly [name: string, value: string])[];
}

/** The value of a metric that the run has no data for. */
export const UNKNOWN = 'unknown';

/** The metrics of a Maelstrom test have their own table. */
export function nodeMetricRows(result: RunResult): readonly NodeMetricRows[] {
  if (isMaelstromRun(result)) return [];
  const nodes = new Map<string, [string, string][]>();
  for (const { scope, name, value } of result.metrics.figures ?? []) {
    const metrics = nodes.get(scope) ?? [];
    nodes.set(scope, metrics);
    metrics.push([name, value === null ? UNKNOWN : valueText(value)]);
  }
  return [...nodes].map(([node, metrics]) => ({ node, metrics }));
}

/** Rounds to three significant digits, or to an integer from 1,000 upwards. */
const valueText = (value: number): string =>
  Math.abs(value) >= 1_000 ? grouped(Math.round(value)) : String(Number(value.toPrecision(3)));

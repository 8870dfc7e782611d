/** Writes one JSON document for all runs of a command. */
import { runOutline } from '../model/run-outline.ts';
import { jsonChunks } from './json-chunks.ts';
import { errorOf, isAsExpected, isBroken, type ReportEntry } from '../model/entry.ts';
import { outcomeOf } from '../views/outcome.ts';
import { summariseRun } from '../summary/run-summary.ts';
import { runWarnings } from '../summary/warnings.ts';

/**
 * The version of the JSON report's schema. It increases when a field changes its meaning. Each result has its own
 * version.
 */
export const JSON_SCHEMA_VERSION = 1;

export interface JsonOptions {
  /**
   * Whether to include traces, which can be large. If a trace is left out, `omitted` gives its size.
   * @defaultValue `false`
   */
  readonly traces?: boolean;
  /**
   * The number of spaces per indentation level, or 0 for a single line.
   * @defaultValue `2`
   */
  readonly indent?: number;
}

/**
 * Returns the JSON report: `{ schemaVersion, summary, runs: [{ result | error, replayCommand, asExpected, outcome,
 * summary, warnings, report, … }] }`. NaN and infinities become null, as in `JSON.stringify`.
 */
export const jsonReport = (entries: readonly ReportEntry[], options: JsonOptions = {}): string =>
  [...jsonReportParts(entries, options)].join('');

/** The depth to which the document is split into chunks: `runs`, each `result`, and its `operations`. */
const LEVELS = 5;

/** Returns the same text as `jsonReport` in chunks, for reports that exceed the maximum string length. */
export function jsonReportParts(
  entries: readonly ReportEntry[],
  { traces = false, indent = 2 }: JsonOptions = {},
): Iterable<string> {
  const runs = entries.map((entry) => {
    const asExpected = isAsExpected(entry);
    if (isBroken(entry)) return { ...entry, asExpected, report: runOutline(entry) };
    const { summary = summariseRun(entry.result), warnings = runWarnings(entry.result) } = entry;
    const report = runOutline({ ...entry, warnings });
    const { scenario, seed, error } = entry.result;
    const run = {
      ...(error !== undefined && { scenario, seed, error }),
      ...entry,
      asExpected,
      outcome: outcomeOf(entry.result),
      summary,
      warnings,
      report,
    };
    if (traces || entry.result.trace === undefined) return run;
    const { trace, ...result } = entry.result;
    return { ...run, result, omitted: { traceRows: trace.at.length } };
  });
  const summary = {
    runs: runs.length,
    asExpected: entries.filter(isAsExpected).length,
    errors: entries.filter((entry) => errorOf(entry) !== undefined).length,
  };
  const form = { replacer: plainValue, indent };
  return jsonChunks({ schemaVersion: JSON_SCHEMA_VERSION, summary, runs }, form, LEVELS);
}

/** Converts Maps, Sets and bigints, which are valid simulation data but not valid JSON. */
function plainValue(_key: string, value: unknown): unknown {
  if (value instanceof Map) return { Map: [...value] };
  if (value instanceof Set) return { Set: [...value] };
  return typeof value === 'bigint' ? `${value}n` : value;
}

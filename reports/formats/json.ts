/** One JSON document for all runs of a command. */
import { jsonParts } from './json-chunks.ts';
import { isAsExpected, isBroken, type ReportEntry } from './entry.ts';
import { outcomeOf } from '../analysis/outcome.ts';
import { summariseRun } from '../summary/run-summary.ts';
import { runWarnings } from '../summary/warnings.ts';

/** Bumped when a field of the document changes its meaning; results carry a version of their own. */
export const JSON_SCHEMA_VERSION = 1;

export interface JsonOptions {
  /** Keep traces, which may be large. Default false: what was left out is said in `omitted`. */
  readonly traces?: boolean;
  /** Spaces of indentation, default 2; 0 for one line. */
  readonly indent?: number;
}

/**
 * `{ schemaVersion, summary, runs: [{ result | error, replayCommand, asExpected, outcome, summary, warnings, … }] }`.
 * Numbers that JSON cannot write (NaN, infinities) become null, as JSON.stringify does.
 */
export const jsonReport = (entries: readonly ReportEntry[], options: JsonOptions = {}): string =>
  [...jsonReportParts(entries, options)].join('');

/** Of the document: `runs`, each `result`, its `operations`. */
const LEVELS = 5;

/** The same text in pieces, for runs whose text is longer than a string can be. */
export function jsonReportParts(
  entries: readonly ReportEntry[],
  { traces = false, indent = 2 }: JsonOptions = {},
): Iterable<string> {
  const runs = entries.map((entry) => {
    const asExpected = isAsExpected(entry);
    if (isBroken(entry)) return { ...entry, asExpected };
    const { summary = summariseRun(entry.result), warnings = runWarnings(entry.result) } = entry;
    const run = { ...entry, asExpected, outcome: outcomeOf(entry.result), summary, warnings };
    if (traces || entry.result.trace === undefined) return run;
    const { trace, ...result } = entry.result;
    return { ...run, result, omitted: { traceRows: trace.at.length } };
  });
  const summary = {
    runs: runs.length,
    asExpected: entries.filter(isAsExpected).length,
    errors: entries.filter(isBroken).length,
  };
  const form = { replacer: plainValue, indent };
  return jsonParts({ schemaVersion: JSON_SCHEMA_VERSION, summary, runs }, form, LEVELS);
}

/** Maps and Sets are plain data in a simulation; JSON knows neither. */
function plainValue(_key: string, value: unknown): unknown {
  if (value instanceof Map) return { Map: [...value] };
  if (value instanceof Set) return { Set: [...value] };
  return typeof value === 'bigint' ? `${value}n` : value;
}

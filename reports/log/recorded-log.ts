/** Reads the merged log from the trace of a result. */
import type { RunResult } from '../../sim/run/result.ts';
import { readerOf } from '../../explain/facts/trace-reader.ts';
import { LogReader, type LogEntry } from './log-entries.ts';

export function recordedLog({ trace, nodes }: RunResult): readonly LogEntry[] {
  if (trace === undefined) return [];
  const services = new Set(nodes.filter(({ service }) => service !== undefined).map(({ id }) => id));
  const log = new LogReader((node) => services.has(node));
  const rows = readerOf(trace);
  return trace.at.flatMap((_, i) => log.entry(rows.row(i + 1)) ?? []);
}

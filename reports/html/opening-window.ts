/** Chooses the time window that the diagram shows first. */
import type { Micros } from '../../sim/base/time.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { headline } from '../../explain/facts/headline.ts';
import { isMaelstromRun } from '../../explain/facts/maelstrom-run.ts';
import type { Step } from '../../explain/trace/steps.ts';
import { readerOf, type TraceReader } from '../../explain/facts/trace-reader.ts';

type Window = readonly [from: Micros, to: Micros];

/** The least number of rows that the window shows before its last step. */
const CONTEXT_ROWS = 12;

/** The window contains every step. A run without a fault or a violation is shown whole. */
export function openingWindow(result: RunResult, steps: readonly Step[]): Window {
  const { at, verdict } = headline(result);
  const { trace, engine } = result;
  if (trace === undefined || trace.at.length === 0) return [0, engine.reached];
  // A limit on a metric of a Maelstrom test is about the whole run.
  if (isMaelstromRun(result) && verdict?.measured !== undefined) return [0, engine.reached];
  if (at === undefined && !result.faults.some(({ effects }) => effects > 0)) return [0, engine.reached];
  const reader = readerOf(trace);
  const times = steps.flatMap((step) => spanOf(step, result, reader));
  if (result.evidence?.proof !== undefined) times.push(...result.evidence.events.map((event) => event.at));
  const to = times.length > 0 ? Math.max(...times) : engine.reached;
  const context = trace.at[reader.firstAt(to) - 1 - CONTEXT_ROWS] ?? 0;
  return padded([Math.min(context, ...times), to], result);
}

/** Adds margins, which leave space for labels. */
function padded([from, to]: Window, { engine }: RunResult): Window {
  const margin = Math.max(200, (to - from) * 0.03);
  return [Math.max(0, Math.floor(from - margin)), Math.min(engine.reached, Math.ceil(to + margin))];
}

/** A step about an operation starts with its invocation, and one about a delivery with its send. */
function spanOf(step: Step, { operations }: RunResult, reader: TraceReader): Window {
  if (step.row === 0) return [step.at, step.at];
  const { at, sending } = reader.row(step.row);
  const start = operations[step.operation ?? -1]?.invokedAt ?? (sending > 0 ? reader.row(sending).at : at);
  return [Math.min(start, at), step.kind === 'violation' ? Math.max(at, step.at) : at];
}

/** Runs a scenario or a repro for `orrery export`, and converts the result. */
import {
  parseSchedule,
  replayOptionsOf,
  run,
  runWithSpans,
  type Repro,
  type RunOptions,
  type RunResult,
  type Scenario,
  type TraceOptions,
} from '../../sim/index.ts';
import { ENDS_WITHOUT_ERROR, orAborted } from '../../sim/run/aborted-run.ts';
import { replayOutcome } from '../../sim/run/replay.ts';
import { chromeTrace, metricsCsv, shivizLog } from '../../reports/index.ts';
import { otlpParts } from '../../reports/exports/otlp-spans.ts';
import type { ExportArguments } from '../args/export-options.ts';
import type { JobContext } from '../host/job-context.ts';
import { simulate } from '../host/simulate.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';

const DOCUMENTS: Readonly<Record<Exclude<ExportArguments['format'], 'otlp'>, (result: RunResult) => string>> = {
  perfetto: chromeTrace,
  shiviz: shivizLog,
  csv: (result) => metricsCsv([result]),
};

export interface ExportPlan extends Pick<ExportArguments, 'format' | 'file' | 'background'> {
  readonly source: { readonly repro: Repro } | Pick<RunOptions, 'seed' | 'params' | 'faults'>;
  readonly window: Pick<TraceOptions, 'from' | 'to'>;
  readonly start: Date | undefined;
}

interface Exported {
  /** The document, unless it was written to the plan's file. */
  readonly parts: readonly string[];
  readonly digest: string;
  readonly warnings: readonly string[];
}

function resultOf(scenario: Scenario, { source, format, window }: ExportPlan): RunResult {
  // CSV contains only metrics and needs no trace.
  const play = (options: RunOptions): RunResult =>
    format === 'otlp'
      ? runWithSpans(scenario, options)
      : run(scenario, { ...options, record: format !== 'csv' && window });
  if (!('repro' in source)) return play(source);
  const { seed, params, schedule, violated } = source.repro;
  const options = { ...replayOptionsOf(source.repro), seed, params, faults: parseSchedule(schedule) };
  return violated.some((name) => name.startsWith(ENDS_WITHOUT_ERROR)) ? orAborted(() => play(options)) : play(options);
}

export async function exportRun(
  { scenario }: LoadedScenario,
  plan: ExportPlan,
  { write }: JobContext,
): Promise<Exported> {
  const { source, format, file, background, window, start } = plan;
  const result = await simulate(() => resultOf(scenario, plan));
  const omitted = result.trace?.omitted ?? 0;
  const outcome = 'repro' in source ? replayOutcome(result, source.repro) : 'identical';
  const warnings = [
    ...(omitted > 0 ? [`${omitted} events did not fit in the trace; choose a window with --from and --to`] : []),
    ...(outcome === 'identical' ? [] : [`this run differs from the recorded one: ${outcome}`]),
  ];
  const parts =
    format === 'otlp'
      ? otlpParts(result, {
          ...window,
          ...(background === undefined ? {} : { background }),
          start: start ?? startToEndNow(result, window),
        })
      : [DOCUMENTS[format](result)];
  if (file !== undefined) write(file, endingInNewline(parts));
  return { parts: file === undefined ? [...parts] : [], digest: result.digest, warnings };
}

function* endingInNewline(parts: Iterable<string>): Generator<string> {
  let last = '';
  for (last of parts) yield last;
  if (!last.endsWith('\n')) yield '\n';
}

/** Jaeger searches the last hour by default. */
const startToEndNow = ({ engine }: RunResult, { to = Infinity }: TraceOptions): Date =>
  new Date(Math.max(0, Date.now() - Math.ceil(Math.min(to, engine.reached) / 1000)));

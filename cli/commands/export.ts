/** `orrery export`: writes a run in another tool's format. */
import {
  ConfigError,
  parseDuration,
  parseSchedule,
  run,
  replayOptionsOf,
  type Repro,
  type RunResult,
  type TraceOptions,
} from '../../sim/index.ts';
import { inOwnTurn } from '../../programs/realm/own-turn.ts';
import { chromeTrace, metricsCsv, otlpSpans, shivizLog } from '../../reports/index.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { writeAtomically } from '../host/files.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { readFaults } from '../args/parse-faults.ts';
import { readRepro } from '../load/read-repro.ts';
import { scenarioFrom } from '../load/scenario-source.ts';
import type { Terminal } from '../host/terminal.ts';
import type { ExportArguments } from '../args/export-options.ts';
import { oneScenario } from '../args/parse-values.ts';

const DOCUMENTS: Readonly<Record<ExportArguments['format'], (result: RunResult) => string>> = {
  perfetto: chromeTrace,
  shiviz: shivizLog,
  otlp: otlpSpans,
  csv: (result) => metricsCsv([result]),
};

export async function exportRun(args: ExportArguments, terminal: Terminal): Promise<ExitCode> {
  const record = recordingOf(args);
  const result = /\.(json|html)$/.test(args.source)
    ? await runOfRepro(args, readRepro(args.source), record, terminal)
    : await runOfScenario(args, record);
  if (result.trace !== undefined && result.trace.omitted > 0) {
    terminal.err(
      `warning: ${result.trace.omitted} events did not fit in the trace; choose a window with --from and --to`,
    );
  }
  const text = DOCUMENTS[args.format](result);
  if (args.file === undefined) terminal.out(text.trimEnd());
  else {
    writeAtomically(args.file, text.endsWith('\n') ? text : `${text}\n`);
    terminal.err(`${args.format} ${args.file} · digest ${result.digest}`);
  }
  return ExitCode.asExpected;
}

/** Returns the trace options. CSV contains only metrics and needs no trace. */
function recordingOf({ format, from, to }: ExportArguments): TraceOptions | undefined {
  if (format === 'csv') return undefined;
  const at = (word: string | undefined, option: string): number | undefined =>
    word === undefined ? undefined : parseDuration(word, option);
  const [begin, end] = [at(from, '--from'), at(to, '--to')];
  if (begin !== undefined && end !== undefined && begin >= end)
    throw new ConfigError('--to', to, 'a time later than --from');
  return { ...(begin === undefined ? {} : { from: begin }), ...(end === undefined ? {} : { to: end }) };
}

async function runOfScenario(args: ExportArguments, record: TraceOptions | undefined): Promise<RunResult> {
  const { scenario } = await oneScenario(args.source);
  if (args.seed === '') throw new ConfigError('--seed', args.seed, 'a non-empty string');
  return inOwnTurn(() =>
    run(scenario, {
      seed: args.seed ?? scenario.seed,
      params: parseParamArguments(args.param ?? []),
      ...(args.faults === undefined ? {} : { faults: readFaults(args.faults) }),
      ...(record === undefined ? {} : { record }),
    }),
  );
}

async function runOfRepro(
  { source, seed, param, faults }: ExportArguments,
  repro: Repro,
  record: TraceOptions | undefined,
  terminal: Terminal,
): Promise<RunResult> {
  for (const [option, given] of Object.entries({ seed, param, faults })) {
    if (given !== undefined)
      throw new ConfigError(`--${option}`, given, 'this option only with a scenario; a repro stores its own value');
  }
  const { scenario } = await scenarioFrom(repro, source, undefined, terminal);
  return inOwnTurn(() =>
    run(scenario, {
      ...replayOptionsOf(repro),
      seed: repro.seed,
      params: repro.params,
      faults: parseSchedule(repro.schedule),
      ...(record === undefined ? {} : { record }),
    }),
  );
}

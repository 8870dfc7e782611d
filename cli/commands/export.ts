/** `orrery export`: writes a run in another tool's format. */
import {
  ConfigError,
  parseSchedule,
  run,
  runWithSpans,
  replayOptionsOf,
  type Repro,
  type RunOptions,
  type RunResult,
  type Scenario,
  type TraceOptions,
} from '../../sim/index.ts';
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import { chromeTrace, metricsCsv, shivizLog } from '../../reports/index.ts';
import { otlpParts } from '../../reports/exports/otlp-spans.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { writeAtomically } from '../host/files.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { readFaults } from '../args/parse-faults.ts';
import { readRepro } from '../load/read-repro.ts';
import { scenarioFrom } from '../load/scenario-source.ts';
import type { Terminal } from '../host/terminal.ts';
import type { ExportArguments } from '../args/export-options.ts';
import { oneScenario, parseWindow } from '../args/parse-values.ts';

/** The last year of `--start`. */
const LAST_YEAR = 2099;

const DOCUMENTS: Readonly<Record<Exclude<ExportArguments['format'], 'otlp'>, (result: RunResult) => string>> = {
  perfetto: chromeTrace,
  shiviz: shivizLog,
  csv: (result) => metricsCsv([result]),
};

type Runner = (scenario: Scenario, options: RunOptions) => RunResult;

export async function exportRun(args: ExportArguments, terminal: Terminal): Promise<ExitCode> {
  const { format, file, background } = args;
  for (const [option, given] of Object.entries({ start: args.start, background })) {
    if (given !== undefined && format !== 'otlp')
      throw new ConfigError(`--${option}`, given, 'this option only with --format otlp');
  }
  const window = format === 'csv' ? {} : parseWindow(args);
  const start = startOf(args.start);
  // CSV contains only metrics and needs no trace.
  const runner: Runner =
    format === 'otlp'
      ? runWithSpans
      : (scenario, options) => run(scenario, { ...options, record: format !== 'csv' && window });
  const result = /\.(json|html)$/.test(args.source)
    ? await runOfRepro(args, readRepro(args.source), runner, terminal)
    : await runOfScenario(args, runner);
  if (result.trace !== undefined && result.trace.omitted > 0) {
    terminal.err(
      `warning: ${result.trace.omitted} events did not fit in the trace; choose a window with --from and --to`,
    );
  }
  const parts =
    format === 'otlp'
      ? otlpParts(result, {
          ...window,
          ...(background === undefined ? {} : { background }),
          start: start ?? startToEndNow(result, window),
        })
      : [DOCUMENTS[format](result)];
  if (file === undefined) print(parts, terminal);
  else {
    writeAtomically(file, endingInNewline(parts));
    terminal.err(`${format} ${file} · digest ${result.digest}`);
  }
  return ExitCode.asExpected;
}

function print(parts: Iterable<string>, terminal: Terminal): void {
  let last = '';
  for (const part of parts) {
    if (terminal.part === undefined) last += part;
    else {
      terminal.part(last);
      last = part;
    }
  }
  terminal.out(last.trimEnd());
}

function* endingInNewline(parts: Iterable<string>): Generator<string> {
  let last = '';
  for (last of parts) yield last;
  if (!last.endsWith('\n')) yield '\n';
}

/** A date without a time zone is in UTC, so that it means the same on every machine. */
function startOf(start: string | undefined): Date | undefined {
  if (start === undefined) return undefined;
  const [, day, time = '00:00', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?)(Z|[+-]\d\d:\d\d)?)?$/.exec(start) ?? [];
  const date = new Date(`${day}T${time}${zone}`);
  // Date accepts 30 February.
  if (
    date.getTime() >= 0 &&
    date.getUTCFullYear() <= LAST_YEAR &&
    new Date(day as string).toISOString().startsWith(`${day}T`)
  )
    return date;
  throw new ConfigError(
    '--start',
    start,
    `a date from 1970 to ${LAST_YEAR}, such as 2026-01-01 or 2026-01-01T09:00:00Z`,
  );
}

/** Jaeger searches the last hour by default. */
const startToEndNow = ({ engine }: RunResult, { to = Infinity }: TraceOptions): Date =>
  new Date(Math.max(0, Date.now() - Math.ceil(Math.min(to, engine.reached) / 1000)));

async function runOfScenario(args: ExportArguments, runner: Runner): Promise<RunResult> {
  const { scenario } = await oneScenario(args.source);
  if (args.seed === '') throw new ConfigError('--seed', args.seed, 'a non-empty string');
  return inOwnTurn(() =>
    runner(scenario, {
      seed: args.seed ?? scenario.seed,
      params: parseParamArguments(args.param ?? []),
      ...(args.faults === undefined ? {} : { faults: readFaults(args.faults) }),
    }),
  );
}

async function runOfRepro(
  { source, seed, param, faults }: ExportArguments,
  repro: Repro,
  runner: Runner,
  terminal: Terminal,
): Promise<RunResult> {
  for (const [option, given] of Object.entries({ seed, param, faults })) {
    if (given !== undefined)
      throw new ConfigError(`--${option}`, given, 'this option only with a scenario; a repro stores its own value');
  }
  const { scenario } = await scenarioFrom(repro, source, undefined, terminal);
  return inOwnTurn(() =>
    runner(scenario, {
      ...replayOptionsOf(repro),
      seed: repro.seed,
      params: repro.params,
      faults: parseSchedule(repro.schedule),
    }),
  );
}

/** `orrery export`: writes a run in another tool's format. */
import { ConfigError } from '../../sim/index.ts';
import { ExitCode } from '../host/exit-codes.ts';
import { parseParamArguments } from '../args/parse-params.ts';
import { readFaults } from '../args/parse-faults.ts';
import { readRepro } from '../../harness/load/read-repro.ts';
import { scenarioFrom } from '../load/scenario-source.ts';
import type { Terminal } from '../host/terminal.ts';
import type { ExportArguments } from '../args/export-options.ts';
import { parseWindow, parseWallTime, seedFrom } from '../../harness/host/parse-values.ts';
import { oneScenario } from '../args/one-scenario.ts';
import { execute } from '../run/run-threads.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import type { ExportPlan } from '../run/export-run.ts';

/** The last year of `--start`. */
const LAST_YEAR = 2099;

export async function exportRun(args: ExportArguments, terminal: Terminal): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const { format, file, background } = args;
  for (const [option, given] of Object.entries({ start: args.start, background })) {
    if (given !== undefined && format !== 'otlp')
      throw new ConfigError(`--${option}`, given, 'this option only with --format otlp');
  }
  const window = format === 'csv' ? {} : parseWindow(args);
  const start = startOf(args.start);
  const { one, source } = await (/\.(json|html)$/.test(args.source) ? loadRepro(args, terminal) : loadScenario(args));
  const { parts, digest, warnings } = await execute('export', one, {
    source,
    format,
    file,
    background,
    window,
    start,
    limit,
  });
  for (const warning of warnings) terminal.err(`warning: ${warning}`);
  if (file === undefined) print(parts, terminal);
  else terminal.err(`${format} ${file} · digest ${digest}`);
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

type Loaded = Pick<ExportPlan, 'source'> & { readonly one: LoadedScenario };

async function loadScenario(args: ExportArguments): Promise<Loaded> {
  const one = await oneScenario(args.source);
  const source = {
    seed: seedFrom(args.seed ?? one.scenario.seed),
    params: parseParamArguments(args.param ?? []),
    ...(args.faults === undefined ? {} : { faults: readFaults(args.faults) }),
  };
  return { one, source };
}

async function loadRepro({ source, seed, param, faults }: ExportArguments, terminal: Terminal): Promise<Loaded> {
  const repro = readRepro(source);
  for (const [option, given] of Object.entries({ seed, param, faults })) {
    if (given !== undefined)
      throw new ConfigError(`--${option}`, given, 'this option only with a scenario; a repro stores its own value');
  }
  return { one: await scenarioFrom(repro, source, undefined, terminal), source: { repro } };
}

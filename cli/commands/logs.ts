/** `orrery logs`: replays a repro and prints what all its machines did, in virtual time. */
import { ConfigError, SimulationError } from '../../sim/index.ts';
import { logLine, type LogEntry } from '../../reports/log/log-entries.ts';
import type { logsOptions } from '../args/logs-options.ts';
import { parseWallTime, parseWindow } from '../../harness/host/parse-values.ts';
import type { ArgumentsOf } from '../args/shared-options.ts';
import { ExitCode } from '../host/exit-codes.ts';
import type { Terminal } from '../host/terminal.ts';
import { readRepro, reproPath } from '../../harness/load/read-repro.ts';
import { scenarioFrom } from '../load/scenario-source.ts';
import { execute } from '../run/run-threads.ts';

const LINES_PER_WRITE = 1_000;

export async function printLog(args: ArgumentsOf<typeof logsOptions>, terminal: Terminal): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const filters = { ...parseWindow(args), grep: parsePattern(args.grep), machines: args.machine ?? [] };
  const path = reproPath(args.file, args.out);
  const repro = readRepro(path);
  const one = await scenarioFrom(repro, path, args.scenario, terminal);
  const { entries, outcome, error } = await execute('replayLog', one, { ...filters, repro, limit });
  const width = entries.reduce((most, { machine = '' }) => Math.max(most, machine.length), 0);
  const format = args.json ? jsonLine : (entry: LogEntry): string => logLine(entry, width);
  for (let i = 0; i < entries.length; i += LINES_PER_WRITE)
    terminal.out(
      entries
        .slice(i, i + LINES_PER_WRITE)
        .map(format)
        .join('\n'),
    );
  if (error !== undefined) throw new SimulationError(error.rule, error.message);
  if (entries.length === 0) terminal.err('no lines match');
  // Adding a print statement changes the digest, and is a normal use of this command.
  if (outcome !== 'identical') terminal.err(`warning: this run differs from the recorded one: ${outcome}`);
  return ExitCode.asExpected;
}

function parsePattern(pattern: string | undefined): RegExp | undefined {
  try {
    return pattern === undefined ? undefined : new RegExp(pattern, 'i');
  } catch {
    throw new ConfigError('--grep', pattern, 'a regular expression; put \\ before a literal ( ) [ * + or ?');
  }
}

/** JSON leaves some control characters unescaped, which a terminal would interpret. */
const jsonLine = (entry: LogEntry): string =>
  JSON.stringify(entry).replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, (mark) =>
    mark.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`),
  );

/** `orrery replay`: reruns a repro and reports whether the run is identical. */
import { dirname, join, relative, resolve } from 'node:path';
import { printable } from '../../explain/base/printable.ts';
import { runLength } from '../../sim/base/run-seed.ts';
import { ConfigError, instantText, parseDuration, type Micros, type Repro } from '../../sim/index.ts';
import { readParams } from '../../sim/run/params.ts';
import type { replayOptions } from '../args/run-options.ts';
import { changeLines } from '../run/stale-repro.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { withPageEngine } from '../html/engine.ts';
import { readRepro, reproPath } from '../../harness/load/read-repro.ts';
import { chosenReporters, folderOf, reportAll, reportEntry, documentOnStdout } from '../run/reporters.ts';
import { debugReplay, failureTime } from '../run/debug-replay.ts';
import { messageOf } from '../../harness/host/error-location.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { searchNeighbours } from './search-neighbours.ts';
import { execute } from '../run/run-threads.ts';
import { scenarioFrom } from '../load/scenario-source.ts';
import type { Terminal } from '../host/terminal.ts';
import { parseWallTime } from '../../harness/host/parse-values.ts';
import type { ArgumentsOf } from '../args/shared-options.ts';
import type { RunEntry } from '../../reports/index.ts';
import { repetitionText, replayObstacle } from '../../reports/model/run-outline.ts';
import { warningPolicyOf } from '../search/files/warning-policy.ts';
import { exitOf } from '../host/print-error.ts';
import { retestCommandFor } from '../../harness/load/command-text.ts';

export type ReplayArguments = ArgumentsOf<typeof replayOptions>;

/** With `--inspect`, returns the function that repeats the replay under a debugger and returns its digest. */
function debuggerFor(
  { inspect, at, inspectPort }: ReplayArguments,
  { scenario }: LoadedScenario,
  repro: Repro,
  terminal: Terminal,
): ((failedAt: Micros) => Promise<string>) | undefined {
  if (!inspect) {
    if (at === undefined && inspectPort === undefined) return undefined;
    throw new Exit(ExitCode.usage, `${at === undefined ? '--inspect-port' : '--at'} needs --inspect`);
  }
  const port = inspectPort ?? 9229;
  if (!Number.isInteger(port) || port < 0 || port > 65_535)
    throw new ConfigError('--inspect-port', port, 'an integer from 0 to 65535');
  const time = at === undefined ? undefined : parseDuration(at, '--at');
  const { end } = runLength(repro.seed, scenario.duration(readParams(scenario.params, repro.params)));
  if (time !== undefined && time > end)
    throw new ConfigError('--at', at, `a time within the run, which ends at ${instantText(end)}`);
  return (failedAt) => debugReplay(scenario, repro, { at: time ?? failedAt, port }, terminal);
}

/** Returns the next step after a replay that differs from its repro, if there is one. */
function adviceOn({ replay }: RunEntry, repro: Repro, retestCommand: string): string | undefined {
  const hasFailed = repro.status === 'violated';
  const retest = repro.order === undefined ? `run: ${retestCommand}` : 'search again with --order';
  if (replay?.release !== undefined)
    return `Orrery ${replay.release} wrote this repro, and only that release repeats it exactly`;
  return replay?.outcome === 'passes now' && hasFailed
    ? `the bug may only have moved; to find out, ${retest}`
    : undefined;
}

export async function replayFile(args: ReplayArguments, terminal: Terminal): Promise<ExitCode> {
  const limit = parseWallTime('--timeout', args.timeout);
  const reporters = chosenReporters(args, process.env['GITHUB_ACTIONS'] === 'true');
  const path = reproPath(args.file, args.out);
  const repro = readRepro(path);
  const one = await scenarioFrom(repro, path, args.scenario, terminal);
  const { file } = one;
  if (args.scenario === undefined && repro.file !== undefined && file !== undefined)
    if (file !== resolve(dirname(path), repro.file))
      terminal.err(
        printable(`using scenario ${relative('.', file)}, because ${repro.file} does not exist relative to the repro`),
      );
  const faults = `${repro.schedule.length} ${repro.schedule.length === 1 ? 'fault' : 'faults'}`;
  terminal.err(`seed ${repro.seed} · ${repro.scenario} · ${repro.experiment === undefined ? faults : 'experiment'}`);
  const debug = debuggerFor(args, one, repro, terminal);
  const pages = folderOf(reporters, args.out);
  const withEngine = pages === undefined ? one : await withPageEngine(one);
  const plan = { policy: await warningPolicyOf(one, {}), pages, kind: args.pages, limit };
  const first = await execute('replay', withEngine, { ...plan, path, repro }).catch(async (error: Error) => {
    if (debug === undefined || error instanceof ConfigError || exitOf(error).code === ExitCode.interrupted) throw error;
    terminal.err(printable(messageOf(error)));
    await debug(0);
    throw error;
  });
  const kept = first.needsNeighbours ? await searchNeighbours(one, { path, repro }, args, terminal) : undefined;
  const entry = kept === undefined ? first : await execute('replay', withEngine, { ...plan, ...kept });
  const { result } = entry;
  reportEntry(entry, reporters, terminal);
  if (pages !== undefined && entry.page !== undefined)
    terminal.err(printable(`HTML report: ${join(pages, entry.page)}`));
  for (const line of changeLines(repro, one.code, first.result)) terminal.err(line);
  const hasRecurred = kept !== undefined && kept.repro !== repro;
  const debugged = (!hasRecurred && (await debug?.(failureTime(result)))) || result.digest;
  const divergence = `replay: the run changed under the debugger (digest ${debugged}, without it ${result.digest})`;
  const final = debugged === result.digest ? entry : { ...entry, divergence };
  reportAll(
    [final],
    reporters.filter(({ name, path: to }) => name !== 'list' || to !== undefined),
    terminal,
  );
  const recurrence = `replay: the run of the repro passes, but a similar schedule still violates its check`;
  terminal[documentOnStdout(reporters) ? 'err' : 'out'](
    printable(hasRecurred ? recurrence : (repetitionText(final) as string)),
  );
  if (hasRecurred) return ExitCode.violated;
  if (final.divergence !== undefined) return ExitCode.diverged;
  if (replayObstacle(result) !== undefined) return ExitCode.undecided;
  const advice = adviceOn(entry, repro, retestCommandFor(one, path));
  if (advice !== undefined) terminal.err(printable(advice));
  if (entry.replay?.outcome === 'undecided now') return ExitCode.undecided;
  return entry.replay?.outcome === 'identical' ? ExitCode.asExpected : ExitCode.diverged;
}

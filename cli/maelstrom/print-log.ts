/** Prints the log of a run, for `--log-stderr`, `--log-net-send` and `--log-net-recv`. */
import { run } from '../../sim/index.ts';
import { inOwnTurn } from '../../programs/node/realm/own-turn.ts';
import { TraceReader, type TraceRow } from '../../reports/analysis/trace-reader.ts';
import { printable } from '../../reports/base/markup.ts';
import { instant } from '../../reports/base/quantity.ts';
import type { MaelstromArguments } from '../args/maelstrom-options.ts';
import { oneScenario, parseWallTime } from '../args/parse-values.ts';
import { withHostGuard } from '../host/host-guard.ts';
import type { Terminal } from '../host/terminal.ts';
import { runScenarioWithTimeout } from '../host/timeout.ts';

type Wanted = Pick<MaelstromArguments, 'logStderr' | 'logNetSend' | 'logNetRecv'>;

const MOST_ROWS = 1_000_000;
const STDERR = 'stderr: ';

/** Runs the scenario with a trace, and prints the requested events. The run that is reported afterwards is identical. */
export async function printLog(
  path: string,
  args: Wanted & { readonly seed: string; readonly timeout: string },
  terminal: Terminal,
): Promise<void> {
  const limit = parseWallTime('--timeout', args.timeout);
  const { scenario } = await oneScenario(path);
  const options = { seed: args.seed, record: { maxRows: MOST_ROWS } };
  const { trace } = await inOwnTurn(() =>
    withHostGuard(() => runScenarioWithTimeout(limit, scenario, (followed) => run(followed, options), scenario.name)),
  );
  if (trace === undefined) return;
  const reader = new TraceReader(trace);
  for (const row of reader.of('note', 'send', 'deliver')) {
    const text = lineOf(row, reader, args);
    if (text !== undefined) terminal.err(`${instant(row.at).padStart(12)}  ${printable(text)}`);
  }
  if (trace.omitted > 0) terminal.err('warning: the log ends early, because the run is too long; lower --time-limit');
}

function lineOf(row: TraceRow, reader: TraceReader, wanted: Wanted): string | undefined {
  const { kind, node, peer, label, detail = '' } = row;
  if (kind === 'send') return wanted.logNetSend ? `send ${node} → ${peer}  ${label} ${detail}` : undefined;
  if (kind === 'deliver')
    return wanted.logNetRecv ? `recv ${peer} → ${node}  ${label} ${reader.row(row.sending).detail ?? ''}` : undefined;
  return wanted.logStderr && label.startsWith(STDERR) ? `${node}: ${label.slice(STDERR.length)}` : undefined;
}

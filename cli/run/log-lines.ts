/** The log of a Maelstrom test, for `--log-stderr`, `--log-net-send` and `--log-net-recv`. */
import { printable } from '../../explain/base/printable.ts';
import { run } from '../../sim/index.ts';
import { inOwnTurn } from '../../sim/async/own-turn.ts';
import { TraceReader, type TraceRow } from '../../explain/facts/trace-reader.ts';
import { instant } from '../../explain/base/quantity.ts';
import type { MaelstromArguments } from '../args/maelstrom-options.ts';
import { withHostGuard } from '../host/host-guard.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';

type Wanted = Pick<MaelstromArguments, 'logStderr' | 'logNetSend' | 'logNetRecv'>;

const MAX_ROWS = 1_000_000;
const STDERR = 'stderr: ';

/** Runs the scenario with a trace, and describes the requested events. The run that is reported afterwards is identical. */
export async function logLines(
  { scenario }: LoadedScenario,
  plan: Wanted & { readonly seed: string },
): Promise<string[]> {
  const options = { seed: plan.seed, record: { maxRows: MAX_ROWS } };
  const { trace } = await inOwnTurn(() => withHostGuard(() => run(scenario, options)));
  if (trace === undefined) return [];
  const reader = new TraceReader(trace);
  const lines: string[] = [];
  for (const row of reader.of('note', 'send', 'deliver')) {
    const text = lineOf(row, reader, plan);
    if (text !== undefined) lines.push(`${instant(row.at).padStart(12)}  ${printable(text)}`);
  }
  if (trace.omitted > 0) lines.push('warning: the log ends early, because the run is too long; lower --time-limit');
  return lines;
}

function lineOf(row: TraceRow, reader: TraceReader, wanted: Wanted): string | undefined {
  const { kind, node, peer, label, detail = '' } = row;
  if (kind === 'send') return wanted.logNetSend ? `send ${node} → ${peer}  ${label} ${detail}` : undefined;
  if (kind === 'deliver')
    return wanted.logNetRecv ? `recv ${peer} → ${node}  ${label} ${reader.row(row.sending).detail ?? ''}` : undefined;
  return wanted.logStderr && label.startsWith(STDERR) ? `${node}: ${label.slice(STDERR.length)}` : undefined;
}

/** Replays a repro for `orrery logs`. No trace is stored, so the log has no size limit and only its lines take memory. */
import {
  replay,
  SERVICE_NAME,
  SimulationError,
  type Repro,
  type RunResult,
  type Scenario,
  type TraceOptions,
  type World,
} from '../../sim/internal.ts';
import { oneOf } from '../../sim/base/one-of.ts';
import { inOwnTurn } from '../../sim/async/own-turn.ts';
import { withCallLog } from '../../programs/os/base/explained.ts';
import { violationTime } from '../../explain/facts/violation-time.ts';
import { instant } from '../../explain/base/quantity.ts';
import { entryText, LogReader, type LogEntry } from '../../reports/log/log-entries.ts';
import { messageOf } from '../../harness/host/error-location.ts';
import { withHostGuard } from '../host/host-guard.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { withDatedLoss } from '../../explain/reruns/date-loss.ts';

interface LogPlan extends Pick<TraceOptions, 'from' | 'to'> {
  readonly repro: Repro;
  readonly grep: RegExp | undefined;
  readonly machines: readonly string[];
}

interface ReplayedLog {
  readonly entries: readonly LogEntry[];
  readonly outcome?: string;
  /** The error that ended the run. The entries lead up to it. */
  readonly error?: { readonly rule: string; readonly message: string };
}

export async function replayLog({ scenario }: LoadedScenario, plan: LogPlan): Promise<ReplayedLog> {
  const { repro, grep, machines, from = 0, to = Number.MAX_SAFE_INTEGER } = plan;
  const entries: LogEntry[] = [];
  let world: World;
  let chosen: ReadonlySet<string | undefined> | undefined;
  const observed: Scenario = {
    ...scenario,
    build(context) {
      const built = scenario.build(context);
      world = context.world as World;
      if (machines.length > 0) chosen = nodesNamed(machines, world);
      return built;
    },
  };
  const add = (given: LogEntry | undefined): void => {
    if (given === undefined || given.at < from || given.at > to) return;
    const entry = world.mask?.(given) ?? given;
    if (chosen && entry.machine !== undefined && !chosen.has(entry.machine) && !chosen.has(entry.peer)) return;
    if (grep === undefined || grep.test(entry.text) || grep.test(entryText(entry))) entries.push(entry);
  };
  const reader = new LogReader((node) => SERVICE_NAME in world.named(node).actor.spec);
  const nameOf = (index: number): string => world.nodes[index]?.id ?? '';
  const listener: TraceOptions['listener'] = (kind, at, node, peer, label, detail) =>
    add(reader.entry({ kind, at, node: nameOf(node), peer: nameOf(peer), label, detail }));
  try {
    const record = { maxRows: 0, to, listener };
    let outcome = '';
    const play = (explained: Scenario): RunResult => {
      const replayed = replay(explained, repro, { record });
      ({ outcome } = replayed);
      return replayed.result;
    };
    const result = await inOwnTurn(() => withHostGuard(() => withCallLog(observed, play)));
    const dated = await inOwnTurn(() => withHostGuard(() => withDatedLoss(result, scenario)));
    [...pendingCalls(result), ...violations(dated)].forEach(add);
    const elsewhere = result.faults.filter(
      ({ nodes }) => chosen && nodes.length > 0 && !nodes.some((id) => chosen?.has(id)),
    );
    const kept = entries.filter(({ fault }) => !elsewhere.some(({ id }) => id === fault));
    return { entries: kept.sort((a, b) => a.at - b.at), outcome };
  } catch (error) {
    if (!(error instanceof SimulationError)) throw error;
    return { entries, error: { rule: error.rule, message: messageOf(error) } };
  }
}

/** Returns the nodes that have one of the names, or are instances of a component that has. */
function nodesNamed(names: readonly string[], { nodes }: World): Set<string> {
  const namesOf = (node: World['nodes'][number]): string[] => [
    node.id,
    node.component?.name ?? node.id,
    node.component?.owner ?? node.id,
  ];
  const known = [...new Set(nodes.flatMap(namesOf))];
  for (const name of names) oneOf(name, known, '--machine');
  return new Set(nodes.filter((node) => namesOf(node).some((name) => names.includes(name))).map(({ id }) => id));
}

const pendingCalls = ({ callLog, engine }: RunResult): LogEntry[] =>
  (callLog?.calls ?? [])
    .filter(({ outcome }) => outcome === 'unanswered')
    .map(({ at, from, to, name, text = name }) => ({
      at: engine.reached,
      machine: from,
      kind: 'pending',
      peer: to,
      text: `→ ${to} ${text}: no response since ${instant(at)}`,
    }));

const violations = (result: RunResult): LogEntry[] =>
  result.verdicts
    .filter(({ status }) => status === 'violated')
    .map((verdict) => ({
      at: violationTime(verdict, result) ?? result.engine.reached,
      kind: 'violated',
      text: `${verdict.check}: ${verdict.message}`,
    }));

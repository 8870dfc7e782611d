/** Selects and orders the lanes of the space-time diagram. Nodes on the same side of a partition are adjacent. */
import { clientNodeOf } from '../../sim/history/client-groups.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import type { ClockTurn } from '../../sim/world/nodes/node-clock.ts';
import type { Step } from '../../sim/run/report-step.ts';
import { isActiveAt } from '../../explain/facts/fault-window.ts';
import { witnessOperations } from '../../explain/facts/witness-operations.ts';
import { leadingVerdict } from '../../explain/facts/headline.ts';
import { idleOptionalNodes } from '../../explain/facts/maelstrom-run.ts';
import { readerOf } from '../../explain/facts/trace-reader.ts';

export interface Lane {
  readonly node: string;
  readonly role: string;
  /** True if the node invokes operations. */
  readonly client: boolean;
  /** The history of the node's clock, if it ever differed from true time. */
  readonly clock?: readonly ClockTurn[];
}

/** More lanes than this may not fit on the first screen, so those of the steps come first. */
const LANES_IN_VIEW = 14;
/** The maximum number of lanes. The most relevant nodes are kept. */
const MAX_LANES = 48;

export function lanesOf(result: RunResult, steps: readonly Step[], at: Micros): readonly Lane[] {
  const clients = new Set(result.operations.map((op) => clientNodeOf(op)));
  const side = sideOf(result, at);
  const idle = idleOptionalNodes(result);
  const lanes = shown(result, steps)
    .filter(({ id }) => !idle.includes(id))
    .map(({ id, role, clock }): Lane => ({
      node: id,
      role,
      client: clients.has(id),
      ...(clock === undefined ? {} : { clock }),
    }));
  const first = new Set(lanes.length > LANES_IN_VIEW ? stepNodes(result, steps) : []);
  // Sort by name within each group, so that a node has the same position in every run of a small scenario.
  return lanes.toSorted(
    (a, b) =>
      Number(first.has(b.node)) - Number(first.has(a.node)) ||
      Number(a.client) - Number(b.client) ||
      side(a.node) - side(b.node) ||
      byName(a.node, b.node),
  );
}

/** Returns the nodes of the steps, followed by the other ends of their messages. */
function stepNodes({ trace }: RunResult, steps: readonly Step[]): readonly string[] {
  const peers = trace === undefined ? [] : steps.map(({ row }) => readerOf(trace).row(row).peer);
  return [...steps.map(({ node = '' }) => node), ...peers];
}

/** Compares names in natural order: `n2` before `n10`. */
function byName(a: string, b: string): number {
  const [left, right] = [a, b].map((name) => name.replace(/\d+/g, (digits) => digits.padStart(12, '0')));
  return left === right ? 0 : (left as string) < (right as string) ? -1 : 1;
}

/** Returns a function that gives 0 for the nodes isolated by the partition active at `at`, and 1 for the others. */
function sideOf(result: RunResult, at: Micros): (node: string) => number {
  const cutting = result.faults.filter((fault) => fault.effects > 0 && isCut(fault, result));
  const fault = cutting.find((cut) => isActiveAt(cut, at)) ?? cutting.findLast((cut) => cut.at <= at);
  const apart = new Set(fault === undefined ? [] : smallestSide(fault, result));
  return (node) => (apart.has(node) ? 0 : 1);
}

interface Planned {
  readonly id?: unknown;
  readonly kind?: unknown;
  readonly groups?: unknown;
  readonly from?: unknown;
  readonly to?: unknown;
}

const plannedOf = (fault: FaultOutcome, result: RunResult): Planned | undefined =>
  (result.schedule as readonly Planned[]).find((planned) => planned?.id === fault.id);

const CUTS: ReadonlySet<unknown> = new Set(['partition', 'flapping', 'isolate', 'partition-one-way', 'clog']);
const isCut = (fault: FaultOutcome, result: RunResult): boolean => CUTS.has(plannedOf(fault, result)?.kind);

function smallestSide(fault: FaultOutcome, result: RunResult): readonly string[] {
  const { groups, from, to } = plannedOf(fault, result) ?? {};
  if (!Array.isArray(groups)) {
    const ends = [from, to]
      .filter((end): end is string[] => Array.isArray(end))
      .toSorted((a, b) => a.length - b.length);
    return ends[0] ?? (fault.nodes.length < result.nodes.length ? fault.nodes : []);
  }
  const named = (groups as string[][]).filter((group) => Array.isArray(group) && group[0] !== '*');
  return named.toSorted((a, b) => a.length - b.length)[0] ?? [];
}

/** Returns the nodes on which a fault's band is drawn: the isolated side of a partition, or else all target nodes. */
export function bandNodes(fault: FaultOutcome, result: RunResult): readonly string[] {
  return isCut(fault, result) ? smallestSide(fault, result) : fault.nodes;
}

function shown(result: RunResult, steps: readonly Step[]): RunResult['nodes'] {
  if (result.nodes.length <= MAX_LANES) return result.nodes;
  const verdict = leadingVerdict(result);
  const concerned = [
    ...stepNodes(result, steps),
    ...(verdict?.witness?.nodes ?? []),
    ...witnessOperations(verdict, result.operations).flatMap((op) => [clientNodeOf(op), op.node ?? '']),
    ...result.faults.flatMap((fault) => (fault.effects > 0 ? fault.nodes : [])),
    ...result.nodes.map((node) => node.id),
  ];
  const kept = new Set([...new Set(concerned.filter((node) => node !== ''))].slice(0, MAX_LANES));
  return result.nodes.filter((node) => kept.has(node.id));
}

/** Decides whether the faults of an SLO failure hit nothing but a single point of failure. */
import { crash } from '../faults/constructors/index.ts';
import { schedule } from '../faults/core/schedule.ts';
import { targetsOf } from '../faults/core/targets.ts';
import type { NemesisNode, NemesisTopology } from '../faults/nemesis/topology.ts';
import { clientGroups, userRequests } from '../history/client-groups.ts';
import { afterFailover, defaultWindow, OUTAGE_THRESHOLD, type FaultWindow } from '../run/outage.ts';
import type { RunResult } from '../run/result.ts';
import { componentOf } from './signature.ts';
import { failuresOf, type Attempt, type Trial } from './trial.ts';

/** Faults on more nodes than this are not attributed to one of them. */
const MOST_NODES = 4;

export interface SinglePointQuestion {
  /** The shrunk trial. */
  readonly trial: Trial;
  /** The title of the violated SLO. */
  readonly property: string;
  readonly topology: NemesisTopology;
  /** Runs the trial with other faults. */
  readonly runWith: (faults: Trial['faults']) => Attempt;
}

/**
 * Returns the node to which a failure is attributed, or undefined unless every server that its faults hit is a single
 * point of failure. A fault on the link between a replica and such a node says something about the replica, so it is not
 * attributed.
 */
export function singlePointOf(question: SinglePointQuestion): string | undefined {
  const { trial, topology } = question;
  const servers = topology.nodes.filter(({ role }) => role !== 'client' && role !== 'runbook');
  const hit = trial.faults.map((fault) => {
    const named = targetsOf(fault);
    const targets = named.length > 0 ? named : targetsOf(fault, topology.nodes);
    return servers.filter(({ id }) => targets.includes(id));
  });
  const suspects = servers.filter((node) => hit.some((nodes) => nodes.includes(node)));
  if (hit.some(({ length }) => length === 0) || suspects.length > MOST_NODES) return undefined;
  return suspects.every((node) => isSinglePoint(node, question)) ? suspects.at(-1)?.id : undefined;
}

/**
 * A node is a single point of failure if a long crash of it takes a client group down. So is the only instance of a
 * component, such as a worker behind a queue, if its crash violates the SLO.
 */
function isSinglePoint(node: NemesisNode, { property, topology, runWith }: SinglePointQuestion): boolean {
  const window = defaultWindow(topology.end);
  const [baseline, crashed] = [runWith([]), runWith(schedule([crash({ node: node.id, ...window })]))];
  if (baseline.result === undefined || crashed.result === undefined) return false;
  const [usual, left] = [successesOf(baseline.result, window), successesOf(crashed.result, window)];
  if ([...usual].some(([group, count]) => (left.get(group) ?? 0) < OUTAGE_THRESHOLD * count)) return true;
  const isOnly = topology.nodes.every((other) => other.id === node.id || componentOf(other) !== componentOf(node));
  return isOnly && failuresOf(crashed, false).includes(property);
}

/** Counts the successful requests of each client group in the second half of a fault window. */
function successesOf({ operations }: RunResult, window: FaultWindow): ReadonlyMap<string, number> {
  const [from, to] = afterFailover(window);
  const succeeded = userRequests(operations).filter(
    ({ outcome, completedAt }) => outcome === 'ok' && completedAt >= from && completedAt < to,
  );
  return new Map([...clientGroups(succeeded)].map(([group, { length }]) => [group, length]));
}

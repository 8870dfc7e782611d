/** Decides whether the faults of an SLO failure hit nothing but a single point of failure. */
import { crash } from '../../faults/constructors/index.ts';
import { schedule } from '../../faults/core/schedule.ts';
import { targetsOf } from '../../faults/core/targets.ts';
import { isMachine } from '../../faults/nemesis/limits.ts';
import type { NemesisNode, NemesisTopology } from '../../faults/nemesis/topology.ts';
import { baselineService, defaultWindow, isDown, serviceDuring } from '../../run/outage.ts';
import { componentOf } from '../trials/signature.ts';
import { failuresOf, type Attempt, type Trial } from '../trials/trial.ts';

/** Faults on more nodes than this are not attributed to one of them. */
const MAX_NODES = 4;

export interface SinglePointQuestion {
  /** The shrunk trial. */
  readonly trial: Trial;
  /** The title of the violated SLO. */
  readonly property: string;
  readonly topology: NemesisTopology;
  /** Runs the trial with other faults, and optionally another seed. */
  readonly runWith: (faults: Trial['faults'], seed?: string) => Attempt;
}

/**
 * Returns the node to which a failure is attributed, or undefined unless every server that its faults hit is a single
 * point of failure. A fault on the link between a replica and such a node says something about the replica, so it is not
 * attributed.
 */
export function singlePointOf(question: SinglePointQuestion): string | undefined {
  const { trial, topology } = question;
  const servers = topology.nodes.filter(isMachine);
  const hit = trial.faults.map((fault) => {
    const named = targetsOf(fault);
    const targets = named.length > 0 ? named : targetsOf(fault, topology.nodes);
    return servers.filter(({ id }) => targets.includes(id));
  });
  const suspects = servers.filter((node) => hit.some((nodes) => nodes.includes(node)));
  if (hit.some(({ length }) => length === 0) || suspects.length > MAX_NODES) return undefined;
  return suspects.every((node) => isSinglePoint(node, question)) ? suspects.at(-1)?.id : undefined;
}

/**
 * A node is a single point of failure if a long crash of it takes a class of requests down. So is the only instance of a
 * component, such as a worker behind a queue, if its crash violates the SLO.
 */
function isSinglePoint(node: NemesisNode, { property, topology, runWith }: SinglePointQuestion): boolean {
  const window = defaultWindow(topology.end);
  const faults = schedule([crash({ node: node.id, ...window })]);
  const baseline = runWith([]);
  const crashed = runWith(faults);
  if (baseline.result === undefined || crashed.result === undefined) return false;
  const usual = baselineService(baseline.result, window);
  if (isDown(serviceDuring(crashed.result, window, usual, [node.id], (seed) => runWith(faults, seed).result)))
    return true;
  const isOnly = topology.nodes.every((other) => other.id === node.id || componentOf(other) !== componentOf(node));
  return isOnly && failuresOf(crashed, false).includes(property);
}

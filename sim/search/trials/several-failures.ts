/**
 * A system is built to meet its SLOs while one machine, link or zone has failed. A search generates much worse, so under
 * `maxSloFailures` it lists the other misses without failing, provided that the system recovers from them.
 */
import { sum } from '../../base/collections.ts';
import { isObjective } from '../../check/core/applicability.ts';
import { withheld } from '../../check/core/not-evaluated.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import type { Fault, FaultKind } from '../../faults/core/fault.ts';
import { disturbedLinks } from '../../faults/core/reach.ts';
import { targetsOf } from '../../faults/core/targets.ts';
import { isMachine } from '../../faults/nemesis/limits.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import type { FinishedRun } from '../../run/scenario.ts';

/** The faults that are a load or a series of failures, or that hit a whole region or release. */
const NO_SINGLE_FAILURE: readonly FaultKind[] = [
  'traffic-spike',
  'hot-key',
  'crash-loop',
  'breakdowns',
  'flapping',
  'rolling-restart',
  'bad-version',
  'region-outage',
];

/** The faults that silence a machine. No others make a group replace its primary. */
const SILENCING: readonly FaultKind[] = ['crash', 'restart', 'kill', 'pause', 'isolate', 'destroy', 'zone-outage'];

const isOnLinks = (fault: Fault): boolean =>
  'groups' in fault || 'pairs' in fault || 'from' in fault || fault.kind === 'clog';

/** Returns the number of links or machines that a fault on the network stands for. */
function failedLinks(fault: Fault, nodes: readonly NemesisNode[]): number {
  const selects = disturbedLinks(fault, nodes);
  const real = nodes.filter(({ isHosted }) => !isHosted);
  const isCut = (a: NemesisNode, b: NemesisNode): boolean => selects(a, b) || selects(b, a);
  const links = real.flatMap((a, i) => real.slice(i + 1).flatMap((b) => (isCut(a, b) ? [[a, b]] : [])));
  if (links.length <= 1) return links.flat().some(({ role }) => role === 'client') ? Infinity : links.length;
  const common = links[0]?.find((node) => isMachine(node) && links.every((link) => link.includes(node)));
  // A primary that some nodes still reach is not replaced.
  return common !== undefined && !common.hasPrimary ? 1 : links.length;
}

/** Returns the number of failed machines, links or zones that a fault stands for, or Infinity if it is something else. */
function failuresIn(fault: Fault, nodes: readonly NemesisNode[]): number {
  if (NO_SINGLE_FAILURE.includes(fault.kind)) return Infinity;
  if (isOnLinks(fault)) return failedLinks(fault, nodes);
  const names = targetsOf(fault, nodes);
  const hit = nodes.filter(({ id }) => names.includes(id));
  if (fault.kind === 'zone-outage') return hit.some(({ role }) => role === 'client') ? Infinity : 1;
  const isPartial = !SILENCING.includes(fault.kind);
  return hit.length > 0 && hit.every((node) => isMachine(node) && !(isPartial && node.hasPrimary))
    ? hit.length
    : Infinity;
}

export const countFailures = (faults: readonly Fault[], nodes: readonly NemesisNode[]): number =>
  sum(faults.map((fault) => failuresIn(fault, nodes)));

/** Withholds the misses of SLOs under more than `limit` failures. */
export function withoutSeveralFailures(
  verdicts: readonly Verdict[],
  run: FinishedRun,
  nodes: readonly NemesisNode[],
  limit: number,
): readonly Verdict[] {
  const isMiss = ({ check, status, outage }: Verdict): boolean =>
    (status === 'violated' || (status === 'undecided' && outage !== undefined)) &&
    run.checks.some((one) => one.name === check && isObjective(one));
  if (!verdicts.some(isMiss) || countFailures(run.faults, nodes) <= limit) return verdicts;
  if (run.staysDown()) return verdicts;
  return verdicts.map((one) => (isMiss(one) ? withheld(one, `${one.check} was missed`, 'several-failures') : one));
}

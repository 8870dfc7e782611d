/**
 * Two-phase liveness testing. First any faults may occur. Then a quorum *core* heals, the remaining faults become
 * permanent, and the core must make progress.
 *
 * A restricted profile generates faults that all end well before the run does. This module makes some of them permanent
 * (`stays`), provided that they affect only a minority of each role, group or component, and no client. All other nodes form
 * the core. It has healed when the last temporary fault ends. That time is the run's `healedAt`, from which liveness checks count.
 * The schedule encodes all of this, so a repro needs no extra field.
 */
import { guarded } from '../../base/guarded.ts';
import type { Fault } from '../../faults/core/fault.ts';
import type { FaultSchedule } from '../../faults/core/schedule.ts';
import { coverOf } from '../../faults/nemesis/cover.ts';
import type { NemesisLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisNode, NemesisTopology } from '../../faults/nemesis/topology.ts';
import type { RandomStream } from '../../random/stream.ts';

/** Clients observe the required progress, so they all belong to the core. */
const CLIENT = 'client';

/** An actor's `kill` is generated in the place of a `crash`, which its `mustHeal` may name. So only the crash can stay. */
const killsActor = (fault: Fault, nodes: readonly NemesisNode[]): boolean =>
  fault.kind === 'kill' && nodes.some(({ id, hasStreams }) => id === fault.node && hasStreams === true);

/**
 * Makes faults permanent on one random minority that the schedule affects. `unchanged` is the share of schedules
 * that are left as they are.
 */
export function freezeOutsideCore(
  planned: FaultSchedule,
  { nodes }: NemesisTopology,
  { maxConcurrentDown = 'minority', mustHeal = [] }: Pick<NemesisLimits, 'maxConcurrentDown' | 'mustHeal'>,
  random: RandomStream,
  unchanged = 0.5,
): FaultSchedule {
  if (random.chance(unchanged)) return planned;
  const coverIfLasting = (fault: Fault): readonly string[] | undefined =>
    mustHeal.includes(fault.kind) || killsActor(fault, nodes) ? undefined : coverOf(fault, nodes);
  const most = maxConcurrentDown === 'minority' ? Infinity : maxConcurrentDown;
  const minorities = planned.flatMap((fault) => {
    const hit = coverIfLasting(fault);
    return hit !== undefined && isMinority(hit, nodes, most) ? [hit] : [];
  });
  if (minorities.length === 0) return planned;
  const outside = new Set(random.pick(minorities));
  const mayStay = planned.filter((fault) => coverIfLasting(fault)?.every((id) => outside.has(id)) === true);
  const first = random.pick(mayStay);
  const staying = new Set(mayStay.filter((fault) => fault === first || random.chance(0.5)));
  const isExcluded = (): boolean => mustHeal.some((rule) => typeof rule === 'function' && rule([...staying]));
  if (guarded('nemesis.limits.mustHeal', isExcluded)) return planned;
  return planned.map((fault) => (staying.has(fault) ? frozen(fault) : fault));
}

function frozen(fault: Fault): Fault {
  const { for: _, ...rest } = fault;
  return { ...rest, stays: true } as Fault;
}

function isMinority(hit: readonly string[], nodes: readonly NemesisNode[], most: number): boolean {
  const affected = nodes.filter(({ id }) => hit.includes(id));
  if (affected.length === 0 || affected.some(({ role }) => role === CLIENT)) return false;
  return affected.every(({ role, group, component }) => {
    // The tiers of a design have the same role, but cannot stand in for each other.
    const members = nodes.filter((node) => node.role === role && node.group === group && node.component === component);
    const lost = members.filter(({ id }) => hit.includes(id)).length;
    return lost <= Math.min(most, Math.ceil(members.length / 2) - 1);
  });
}

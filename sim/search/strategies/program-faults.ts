/**
 * Adds the faults that only programs and their services can have to a random schedule: split TCP writes, and a final
 * failover. Each has its own random stream, so the other faults and their ids do not depend on it.
 */
import { guarded } from '../../base/guarded.ts';
import { ms, s, type Micros } from '../../base/time.ts';
import { failover, splitWrites } from '../../faults/constructors/index.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { healedAt, schedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import { idsOf } from '../../faults/nemesis/generator.ts';
import { allowsKinds, resolveLimits, type ResolvedLimits } from '../../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import type { NemesisNode, NemesisTopology } from '../../faults/nemesis/topology.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { NemesisOf } from '../../run/topology-of.ts';

interface Options extends Pick<NemesisOf, 'topology' | 'limits'> {
  readonly profile: NemesisProfile;
  /** Whether a fault may stay. */
  readonly freeze: boolean;
  readonly recovery: Micros | false;
}

interface Context extends Options {
  readonly arena: Arena;
  readonly resolved: ResolvedLimits;
}

/** The time in which a service notices the aftermath of the other faults, such as a jump of its clock. */
const SETTLING_TIME = ms(150);
/** The time that a run must have left after the fastest possible takeover. */
const ELECTION_TIME = s(1);

export function withProgramFaults(
  planned: FaultSchedule,
  options: Options,
  stream: (name: string) => RandomStream,
): FaultSchedule {
  const { topology, limits, profile } = options;
  if (!topology.nodes.some(({ hasProcess }) => hasProcess === true)) return planned;
  const resolved = resolveLimits(limits, topology, profile.unrestricted);
  const context = { ...options, resolved, arena: new Arena(topology, resolved, profile.unrestricted) };
  const added = [
    ...generateSplit(context, stream('reset'), true),
    ...generateSplit(context, stream('split'), false),
    ...generateFailover(planned, context, stream('failover')),
  ];
  const allowed = added.filter((fault) => allowsKinds(resolved, [fault]));
  const room = Math.min(profile.maxFaults, resolved.maxFaults ?? Infinity) - planned.length;
  return schedule([...planned, ...allowed.slice(0, Math.max(0, room))]);
}

function generateSplit({ arena, profile, resolved }: Context, random: RandomStream, reset: boolean): Fault[] {
  if (!profile.families.includes('loss') || !arena.offers('loss')) return [];
  const machines = idsOf(arena.targets('loss').filter(({ hasProcess }) => hasProcess === true));
  const window = arena.window(random, 1);
  if (machines.length < 2 || window === undefined || !random.chance(reset ? 0.8 : 0.5)) return [];
  if (reset && !allowsKinds(resolved, [{ kind: 'connection-reset' }])) return [];
  // A reset inside a request leaves no response to break, so some faults have only one sender.
  const from = reset && random.chance(0.5) ? [random.pick(machines)] : machines;
  return [splitWrites({ ...window, from, to: machines, ...(reset && { reset }) })];
}

/** Returns the earliest start of a failover that the fault cannot hinder. */
function clearOf(fault: Fault, { role, takeoverTime = 0 }: NemesisNode, { nodes, end }: NemesisTopology): Micros {
  if ('node' in fault && nodes.some((node) => node.id === fault.node && node.role !== role)) return 0;
  // A slowdown only has to end before the takeover.
  return (healedAt([fault], end) ?? Infinity) + (fault.kind === 'slow' ? -Math.floor(takeoverTime / 2) : SETTLING_TIME);
}

/** Stops a primary after the service's other faults: permanently, if the scenario leaves time for a takeover. */
function generateFailover(planned: FaultSchedule, context: Context, random: RandomStream): Fault[] {
  const { arena, profile, resolved, topology, limits, recovery } = context;
  const choices = (['crash', 'pause'] as const)
    .filter((mode) => profile.families.includes(mode))
    .flatMap((mode) => arena.failoverTargets(mode).map((node) => ({ mode, node })));
  if (choices.length === 0 || planned.some(({ stays }) => stays === true)) return [];
  const { mode, node } = random.pick(choices);
  const earliest = Math.max(resolved.begin, ...planned.map((fault) => clearOf(fault, node, topology)));
  const latest = resolved.heal - resolved.minDuration;
  if (earliest > latest || arena.mayBeDown(node.role) === 0) return [];
  const startBy = (time: Micros): Micros => arena.whole(random.between(earliest, Math.min(time, latest)), earliest);
  const { takeoverTime = Infinity } = node;
  const deadline = topology.end - takeoverTime - ELECTION_TIME;
  const hasTime = earliest <= deadline && (recovery === false || recovery >= 2 * takeoverTime);
  if (hasTime && context.freeze && !profile.unrestricted) {
    const fault = failover({ at: startBy(deadline), node: node.id, mode, stays: true });
    const mustHeal = (): boolean =>
      (limits.mustHeal ?? []).some((rule) =>
        typeof rule === 'function' ? rule([fault]) : rule === 'failover' || rule === mode,
      );
    if (!guarded('nemesis.limits.mustHeal', mustHeal)) return [fault];
  }
  // The generator of crashes has temporary failovers for the other services.
  if (node.elects !== true) return [];
  const at = startBy(latest);
  return [failover({ at, for: Math.min(resolved.heal - at, resolved.maxDuration), node: node.id, mode })];
}

/**
 * The information that the nemesis (the random fault generator) needs about a scenario. The world is built but not run.
 */
import type { Exceptions } from '../base/diagnostics/exceptions.ts';
import { guarded } from '../base/guarded.ts';
import type { Extension } from '../base/run-seed.ts';
import type { Micros } from '../base/time.ts';
import { validateChecks } from '../check/core/validation.ts';
import type { Origins } from '../faults/nemesis/dependencies.ts';
import { scheduleStream, generateSchedule } from '../faults/nemesis/generate-schedule.ts';
import type { NemesisLimits } from '../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../faults/nemesis/profile.ts';
import { profileNamed, USUAL_PROFILES } from '../faults/nemesis/profiles.ts';
import { REPLICA_GROUP, type NemesisTopology } from '../faults/nemesis/topology.ts';
import { replicatedOf } from '../faults/core/replicated.ts';
import { schedule, type FaultSchedule } from '../faults/core/schedule.ts';
import { usualQuietTime, type Requirements } from './fault-window.ts';
import { readParams } from './params.ts';
import type { Scenario } from './scenario.ts';
import { SESSION_SUMMARY } from './session-summary.ts';
import type { World } from '../world/world.ts';
import { withIdleWorld } from './world-of.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import { EXPERIMENTS } from '../world/clients/experiment.ts';
import { EXPLORES } from '../world/clients/request-sequence.ts';
import { type Node } from '../world/nodes/node.ts';

/** A scenario's topology, limits and profiles for generating random faults. */
export interface NemesisOf {
  readonly topology: NemesisTopology;
  /** The scenario's limits on faults. `quietAfter` leaves time for the required recovery. */
  readonly limits: NemesisLimits;
  /** The fault profiles under which the scenario's checks are expected to apply. */
  readonly profiles: readonly NemesisProfile[];
  /** @internal The load generators of programs whose rate a drill may raise. No other fault affects them. */
  readonly loadGenerators?: readonly string[];
  /** @internal The nodes of the role `client` that run custom actors. */
  readonly customClients?: readonly string[];
  /** @internal */
  readonly hasAsyncNodes?: boolean;
  /** @internal See `Scenario.origins`. */
  origins(scope?: string): Origins | undefined;
  /** @internal The limits that the scenario states itself. */
  readonly declared: NemesisLimits;
  /** @internal */
  requirements(): Requirements;
  /** @internal The faults that the scenario lists. */
  ownFaults(): FaultSchedule;
  /** @internal */
  readonly exceptions: Exceptions;
  /** Generates fault schedule number `k` for `seed`. The result is deterministic. */
  draw(profile: NemesisProfile, seed: string, k: number): FaultSchedule;
}

/**
 * Returns the topology, limits and profiles for generating random faults for a scenario.
 * @throws ConfigError if a parameter is invalid.
 */
export function nemesisOf(scenario: Scenario, given?: Readonly<Record<string, unknown>>): NemesisOf {
  const params = readParams(scenario.params, given);
  return withIdleWorld(scenario.seed, (world) => nemesisIn(world, scenario, params));
}

const componentTraitsOf = ({ name, hostedBy, isManaged, hasPrimary }: NonNullable<Node['component']>) => ({
  component: name,
  ...(hostedBy !== undefined && { isHosted: true as const }),
  ...(isManaged === true && { isManaged: true as const }),
  ...(hasPrimary === true && { hasPrimary: true as const }),
});

function targetOf(
  { id, role, zone, region, actor, component, throttles }: Node,
  world: World,
): NemesisTopology['nodes'][number] {
  const { versions, process, faultPoints } = actor.spec;
  const group = (actor.spec as { readonly [REPLICA_GROUP]?: string })[REPLICA_GROUP];
  const service = replicatedOf({ actor });
  return {
    id,
    role,
    zone,
    region,
    ...(component && componentTraitsOf(component)),
    ...(versions === undefined ? {} : { versions }),
    ...(process && { hasProcess: true as const }),
    ...(!process && world.topology.hasStreams && { hasStreams: true as const }),
    ...(process?.resetConnections && { hasSockets: true as const }),
    ...(SESSION_SUMMARY in actor.spec && { hasSessions: true as const }),
    ...(EXPERIMENTS in actor.spec && { experiments: true as const }),
    ...(EXPLORES in actor.spec && { explores: true as const }),
    ...(group === undefined ? {} : { group }),
    ...(service && { members: service.members, takeoverTime: service.takeoverTime }),
    ...(service && !service.failOver && { elects: true as const }),
    ...(faultPoints && { faultPoints }),
    ...(throttles && { throttles }),
    ...(asyncTraitsOf({ actor }) && { isAsync: true as const }),
  };
}

function nemesisIn(world: World, scenario: Scenario, params: Readonly<Record<string, unknown>>): NemesisOf {
  const end = guarded('duration', () => scenario.duration(params));
  const built = guarded('build', () => scenario.build({ world, params, duration: end }));
  const fastFailover = scenario.fastFailover?.(params);
  const waits = scenario.waits?.(params);
  const topology: NemesisTopology = {
    nodes: world.nodes.map((node) => targetOf(node, world)),
    end,
    ...(fastFailover && { fastFailover }),
    ...(waits && { waits }),
  };
  const context = { ...(built as object), params, duration: end };
  const own = guarded('nemesis.limits', () => scenario.nemesis.limits(context));
  const programs = topology.nodes.filter(({ hasProcess }) => hasProcess === true);
  // A load generator stands for the users, so its failure says nothing about the system.
  const generators = programs.flatMap(({ id, role }) => (role === 'client' ? id : []));
  const exempt = [...generators, ...topology.nodes.flatMap(({ id, isHosted }) => (isHosted ? id : []))];
  const spared = exempt.length === 0 ? {} : { spare: [...new Set([...(own.spare ?? []), ...exempt])] };
  const limits: NemesisLimits = { quietAfter: usualQuietTime(scenario.recovery, end), ...own, ...spared };
  const claimed = scenario.nemesis.profiles;
  const names = claimed === USUAL_PROFILES && programs.length > 0 ? [...claimed, 'shutdowns'] : claimed;
  const profiles = names.map((name) => profileNamed(name));
  return {
    topology,
    limits,
    profiles,
    loadGenerators: generators.filter((id) => own.spare?.includes(id) !== true),
    customClients: world.nodes.flatMap(({ id, role, guard }) =>
      role === 'client' && guard?.extendsModel === false ? id : [],
    ),
    hasAsyncNodes: world.guards.hasAsyncNodes,
    origins: (scope) => scenario.origins?.(context, scope),
    declared: own,
    ownFaults: () => schedule(guarded('faults', () => scenario.faults(context))),
    exceptions: world.exceptions,
    requirements: () => ({
      checks: validateChecks(
        guarded('checks', () => scenario.checks(context)),
        `scenario ${scenario.name}: checks`,
      ),
      recovery: scenario.recovery,
      hasClients: topology.nodes.some(({ role }) => role === 'client'),
      hasPrograms: programs.length > 0,
      end,
    }),
    draw: generatorOf(topology, limits),
  };
}

const generatorOf =
  (topology: NemesisTopology, limits: NemesisLimits): NemesisOf['draw'] =>
  (profile, seed, k) =>
    generateSchedule(topology, profile, limits, scheduleStream(seed, profile, k));

/**
 * Returns the nemesis of a run with this extension. Its faults can cover the workload from the time `from` on, within the
 * declared limits.
 */
export function extendedNemesis(nemesis: NemesisOf, extension: Extension | undefined, from: Micros = 0): NemesisOf {
  if (extension === undefined) return nemesis;
  const { quietBefore = from, quietAfter = extension.by } = nemesis.declared;
  const topology = { ...nemesis.topology, end: nemesis.topology.end + extension.by };
  const limits = { ...nemesis.limits, quietBefore, quietAfter };
  return { ...nemesis, topology, limits, draw: generatorOf(topology, limits) };
}

/** Returns the nodes of a scenario and the duration of its run. */
export const topologyOf = (scenario: Scenario, params?: Readonly<Record<string, unknown>>): NemesisTopology =>
  nemesisOf(scenario, params).topology;

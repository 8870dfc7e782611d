/**
 * The faults that a scenario's `nemesis` field excludes from a search. A search without findings is no evidence about
 * them.
 */
import { byName } from '../../base/by-name.ts';
import type { TimingBounds } from '../../base/timing-kinds.ts';
import { isObjective } from '../../check/core/applicability.ts';
import type { FaultKind } from '../../faults/core/fault.ts';
import { Arena } from '../../faults/nemesis/arena.ts';
import { FAULT_FAMILIES, type FaultFamily } from '../../faults/core/family.ts';
import { RELEASE_EFFECTS, resolveLimits, timingBoundsOf, type ReleaseEffect } from '../../faults/nemesis/limits.ts';
import type { NemesisProfile } from '../../faults/nemesis/profile.ts';
import { PROFILES } from '../../faults/nemesis/profiles.ts';
import type { NemesisOf } from '../../run/topology-of.ts';

/** How a scenario narrows a search, compared with a scenario that has no `nemesis` field. */
export interface SearchRestrictions {
  /** The bundled profiles with healing faults that the scenario does not claim to withstand. A search uses them only on request. */
  readonly unclaimedProfiles: readonly string[];
  /**
   * For each searched profile, the fault families that the limits exclude on every node. Unaffected profiles are
   * omitted.
   */
  readonly removedFaults: Readonly<Record<string, readonly FaultFamily[]>>;
  /** For each role with exemptions, the fault families that can target other nodes but not this role. */
  readonly exemptRoles: Readonly<Record<string, readonly FaultFamily[]>>;
  /** The effects that a bad version may not have, if the search generates bad versions. */
  readonly removedReleaseEffects: readonly ReleaseEffect[];
  /** The nodes that no fault targets. */
  readonly sparedNodes: readonly string[];
  /** Whether `maxConcurrentDown: 0` removes every fault that takes a node down from a searched profile. */
  readonly keepsNodesUp: boolean;
  /** The only kinds of fault that are generated, if the limits name any. */
  readonly onlyKinds?: readonly FaultKind[];
  /** The largest skew, pause and delay in µs, and drift in ppm, that the scenario assumes. Absent if it assumes none. */
  readonly timing?: TimingBounds;
  /** The number of failures under which the SLOs were judged. Absent if they were under all faults, or if there are none. */
  readonly maxSloFailures?: number;
  /** @internal Set if custom actors never crash only because their role is `client`. */
  readonly sparesClients?: true;
}

/**
 * Returns the restrictions of a search.
 * @throws ConfigError if the limits do not match the scenario's nodes.
 */
export function restrictionsOf(nemesis: NemesisOf, searched: readonly NemesisProfile[]): SearchRestrictions {
  const { topology, limits, profiles: claimed } = nemesis;
  // The time window does not affect which nodes a family can hit, and an unrestricted profile has the widest one.
  const own = new Arena(topology, resolveLimits(limits, topology, true), true);
  const usual = new Arena(topology, resolveLimits({}, topology, true), true);
  const isRemoved = (family: FaultFamily): boolean =>
    limits.maxFaults === 0 || limits.families?.includes(family) === false || own.targets(family).length === 0;
  const removedFaults = byName<readonly FaultFamily[]>();
  for (const { name, families } of searched) {
    const removed = families.filter((family) => isRemoved(family) && usual.targets(family).length > 0);
    if (removed.length > 0) removedFaults[name] = removed;
  }
  const { maxSloFailures } = limits;
  const timing = timingBoundsOf(limits);
  const sparedNodes = limits.spare ?? [];
  const drawn = FAULT_FAMILIES.filter(
    (family) => !isRemoved(family) && searched.some(({ families }) => families.includes(family)),
  );
  const exemptRoles = byName<readonly FaultFamily[]>();
  for (const node of topology.nodes.filter(({ id }) => !sparedNodes.includes(id))) {
    if (exemptRoles[node.role] !== undefined || limits.roles?.[node.role] === undefined) continue;
    const exempt = drawn.filter(
      (family) => usual.targets(family).includes(node) && !own.targets(family).includes(node),
    );
    if (exempt.length > 0) exemptRoles[node.role] = exempt;
  }
  const unclaimed = Object.values(PROFILES).filter(
    (profile) =>
      !profile.unrestricted &&
      !claimed.includes(profile) &&
      (profile.name !== 'shutdowns' || usual.targets('shutdown').length > 0),
  );
  const sparesClients =
    searched.some(({ families }) => families.includes('crash')) &&
    limits.families?.includes('crash') !== false &&
    limits.roles?.['client'] === undefined &&
    nemesis.customClients?.some((id) => !sparedNodes.includes(id));
  return {
    unclaimedProfiles: unclaimed.map(({ name }) => name),
    removedFaults,
    exemptRoles,
    removedReleaseEffects: drawn.includes('release')
      ? RELEASE_EFFECTS.filter((effect) => !own.releaseEffects.includes(effect))
      : [],
    sparedNodes,
    keepsNodesUp: limits.maxConcurrentDown === 0 && searched.some(({ unrestricted }) => !unrestricted),
    ...(limits.kinds !== undefined && limits.kinds.length > 0 && { onlyKinds: limits.kinds }),
    ...(Object.keys(timing).length > 0 && { timing }),
    ...(maxSloFailures !== undefined && nemesis.requirements().checks.some(isObjective) && { maxSloFailures }),
    ...(sparesClients && { sparesClients }),
  };
}

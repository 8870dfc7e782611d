/** The routing of calls to replicated stores and to caches with several nodes. */
import type { NodeRef } from '../../sim/index.ts';
import { cacheRouting } from '../../models/cache/cache-routing.ts';
import { replicaRouting } from '../../models/replication/replica-routing.ts';
import { nextAddress } from '../../models/resilience/next-address.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import type { CallDesign } from '../core/design.ts';
import { isSet, valueOf } from '../core/field.ts';
import { cacheTierOf } from './cache-calls.ts';
import { PREFER, ROUTING } from './call-fields.ts';
import type { Component } from './component-type.ts';
import { distancesTo } from './locality.ts';
import { distanceBetween, locationOf } from './placement.ts';
import { CALL_READ_FROM, READ_FROM, REPLICAS, spansRegions } from './replication.ts';
import { CASSANDRA } from './ring-fields.ts';
import { hasRegionalLevel, membersOf } from './ring-options.ts';
import { refsOf, type Site } from './site.ts';

/** Returns whether `routingPolicyOf` chooses the target of a call, instead of the caller's own routing. */
export function hasRoutingPolicy(call: CallDesign, site: Site): boolean {
  const callee = site.components.get(call.to) as Component;
  if (callee.type.spreadsKeys === true || callee.type.isLeaderless === true) return refsOf(site, call.to).length > 1;
  if (!isSet(callee, REPLICAS)) return false;
  return (
    (valueOf(call, CALL_READ_FROM) ?? 'primary') !== 'primary' ||
    valueOf(callee, READ_FROM) !== 'primary' ||
    spansRegions(callee)
  );
}

/** A Cassandra driver uses the nodes in its own region. With a local level it never leaves them, unless the call sets `prefer`. */
function ringRouting(call: CallDesign, store: Component, site: Site): Policy {
  const nodes = refsOf<unknown>(site, call.to);
  const members = nodes.slice(0, membersOf(store)).map(({ id }) => id);
  const preference = valueOf(call, PREFER);
  const distances = distancesTo([store], preference ?? 'same region', site.location);
  const staysLocal = preference === undefined && hasRegionalLevel(store) && distances.includes(0);
  const prefersNear = !staysLocal && (preference !== undefined || store.preset === CASSANDRA.name);
  const targets = nodes.filter((_, i) => !staysLocal || distances[i] === 0);
  return site.use({ nextAddress }).nextAddress({
    addresses: targets.length,
    targets,
    ...(members.length < nodes.length && { members }),
    ...(prefersNear && new Set(distances).size > 1 && { distances }),
    ...(valueOf(call, ROUTING) === 'random' && { routing: 'random' }),
  }) as Policy;
}

/** Returns the innermost policy of a call for which `hasRoutingPolicy` is true. */
export function routingPolicyOf(call: CallDesign, site: Site): Policy {
  const use = site.use({ cacheRouting, replicaRouting });
  const callee = site.components.get(call.to) as Component;
  if (callee.type.spreadsKeys === true) return use.cacheRouting({ tier: cacheTierOf(call.to, site) }) as Policy;
  if (callee.type.isLeaderless === true) return ringRouting(call, callee, site);
  const nodes: readonly NodeRef[] = refsOf(site, call.to);
  const readFrom = valueOf(call, CALL_READ_FROM) ?? valueOf(callee, READ_FROM);
  const distances = nodes.map((_, i) => distanceBetween(site.location ?? {}, locationOf(callee, i)));
  return use.replicaRouting({ nodes, readFrom, ...(readFrom === 'nearest' ? { distances } : {}) }) as Policy;
}

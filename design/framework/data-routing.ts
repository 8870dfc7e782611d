/** The routing of calls to replicated stores and to caches with several nodes. */
import type { NodeRef } from '../../sim/index.ts';
import { cacheRouting } from '../../models/cache/cache-routing.ts';
import { replicaRouting } from '../../models/replication/replica-routing.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import type { CallDesign } from '../core/design.ts';
import { isSet, valueOf } from '../core/field.ts';
import { cacheTierOf } from './cache-calls.ts';
import type { Component } from './component-type.ts';
import { distanceBetween, locationOf } from './placement.ts';
import { CALL_READ_FROM, READ_FROM, REPLICAS, spansRegions } from './replication.ts';
import { refsOf, type Site } from './site.ts';

/** Returns whether `routingPolicyOf` chooses the target of a call, instead of the caller's own routing. */
export function hasRoutingPolicy(call: CallDesign, site: Site): boolean {
  const callee = site.components.get(call.to) as Component;
  if (callee.type.spreadsKeys === true) return refsOf(site, call.to).length > 1;
  if (!isSet(callee, REPLICAS)) return false;
  return (
    (valueOf(call, CALL_READ_FROM) ?? 'primary') !== 'primary' ||
    valueOf(callee, READ_FROM) !== 'primary' ||
    spansRegions(callee)
  );
}

/** Returns the innermost policy of a call for which `hasRoutingPolicy` is true. */
export function routingPolicyOf(call: CallDesign, site: Site): Policy {
  const use = site.use({ cacheRouting, replicaRouting });
  const callee = site.components.get(call.to) as Component;
  if (callee.type.spreadsKeys === true) return use.cacheRouting({ tier: cacheTierOf(call.to, site) }) as Policy;
  const nodes: readonly NodeRef[] = refsOf(site, call.to);
  const readFrom = valueOf(call, CALL_READ_FROM) ?? valueOf(callee, READ_FROM);
  const distances = nodes.map((_, i) => distanceBetween(site.location ?? {}, locationOf(callee, i)));
  return use.replicaRouting({ nodes, readFrom, ...(readFrom === 'nearest' ? { distances } : {}) }) as Policy;
}

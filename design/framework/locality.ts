/** The `prefer` option of calls and load balancers, which keeps requests in the caller's region or zone. */
import { localityRouting } from '../../models/balancer/locality-routing.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import type { CallDesign } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import { PREFER, ROUTING } from './call-fields.ts';
import type { Component } from './component-type.ts';
import { distanceBetween, locationOf } from './placement.ts';
import { groupSize } from './replication.ts';
import { refsOf, type Location, type Site } from './site.ts';
import { REGION, ZONES } from './standard-fields.ts';
import type { Inconsistency, Validation } from './validation.ts';

type Preference = 'same region' | 'same zone';

const locationsOf = (component: Component): readonly Location[] =>
  Array.from({ length: groupSize(component) }, (_, i) => locationOf(component, i));

/** Returns the distance to each node of the callees. `same region` ignores zones. */
export const distancesTo = (
  callees: readonly Component[],
  preference: Preference,
  from: Location = {},
): readonly number[] =>
  callees
    .flatMap(locationsOf)
    .map((to) => (preference === 'same zone' ? distanceBetween(from, to) : Number(from.region !== to.region)));

/** Returns the innermost policy of a call that sets `prefer`. */
export function localityPolicies(call: CallDesign, site: Site): readonly Policy[] {
  const preference = valueOf(call, PREFER);
  if (preference === undefined) return [];
  const policy = site.use({ localityRouting }).localityRouting({
    targets: refsOf(site, call.to),
    distances: distancesTo([site.components.get(call.to) as Component], preference, site.location),
    ...(valueOf(call, ROUTING) === 'random' ? { routing: 'random' } : {}),
  });
  return [policy as Policy];
}

/** Returns an error message if one of the components has no location to compare. */
export function missingLocation(
  preference: string,
  components: readonly Component[],
  design: Validation,
): string | undefined {
  const location = preference === 'same zone' ? ZONES : REGION;
  const unplaced = components.find(
    (one) => design.valuesOf(one, location).length === 0 && !design.isUnparsed(one, location),
  );
  return unplaced && `"${unplaced.name}" has no \`${location.name}\`; set that field, or remove \`prefer\``;
}

/** Warns if no instance of the caller is nearer to one node than to another. */
export function localityWarnings(
  preference: Preference | undefined,
  caller: Component,
  callees: readonly Component[],
  path: string,
): readonly Inconsistency[] {
  if (preference === undefined) return [];
  if (locationsOf(caller).some((from) => new Set(distancesTo(callees, preference, from)).size > 1)) return [];
  const message = `all instances are equally near to "${caller.name}", so none is preferred; place some in the ${preference} and some elsewhere`;
  return [{ path, message, isWarning: true, isHarmless: true }];
}

/**
 * Places the clients of a DNS name. They are users near a region, not machines in its data centres, so they must outlive an outage of that
 * region. In the network they get a region of their own, which is as close to theirs as its zones are to each other.
 */
import { logNormal, us } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import { valueOf } from '../core/field.ts';
import type { Component } from '../framework/component-type.ts';
import { regionsOf } from '../framework/placement.ts';
import type { Location, Topology } from '../framework/site.ts';
import { withType } from '../language/component-types.ts';
import { BETWEEN_ZONES } from '../language/top-level.ts';

/** The engine's default latency between zones. */
const NEARBY = logNormal({ median: us(800), sigma: 0.2 });

const near = (region: string): string => `near ${region}`;

const resolvesName = ({ calls }: Component, { components }: Pick<Topology, 'components'>): boolean =>
  calls.some(({ to }) => components.get(to)?.type.locator !== undefined);

export const networkLocation = (component: Component, location: Location, topology: Topology): Location =>
  location.region !== undefined && resolvesName(component, topology) ? { region: near(location.region) } : location;

/** Returns the `regions` option of the network, or undefined if no client needs it. */
export function userRegionLinks(design: Design): readonly object[] | undefined {
  const components = new Map(design.components.map((part) => [part.name, withType(part)]));
  const users = [...components.values()].filter((one) => resolvesName(one, { components }));
  const latency = valueOf({ values: design.network }, BETWEEN_ZONES) ?? NEARBY;
  const links = [...new Set(users.flatMap(regionsOf))].map((region) => ({ between: [region, near(region)], latency }));
  return links.length === 0 ? undefined : links;
}

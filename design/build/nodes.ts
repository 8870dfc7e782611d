/** Adds the network and the nodes of a design to a world. */
import { ConfigError, type Micros, type NodeComponent, type NodeRef, type WorldBuilder } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import { isSet, valueOf, type Field } from '../core/field.ts';
import { ASYNC } from '../framework/call-fields.ts';
import { CALL_CACHE, CONNECTIONS, downstreamCalls } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import type { CustomComponent, CustomComponentContext } from '../framework/custom-component.ts';
import { hostOf } from '../framework/hosting.ts';
import { locationOf, upperBoundOf } from '../framework/placement.ts';
import { hasOperator, isReplicaGroup, operatorName, operatorNode } from '../framework/replication.ts';
import { consumedBy } from '../framework/routes.ts';
import {
  asNode,
  componentName,
  defined,
  refOf,
  refsOf,
  type AnyNodeOptions,
  type Site,
  type UseModels,
} from '../framework/site.ts';
import { pathTo } from '../framework/validation.ts';
import { BETWEEN_REGIONS, BETWEEN_ZONES, LATENCY, RESET_ON_CRASH, WITH } from '../language/top-level.ts';
import { expandComponents, nodeIdsOf } from '../language/topology.ts';
import { buildOperator } from './actions.ts';
import { locatedError } from './located-error.ts';
import { networkLocation, userRegionLinks } from './user-regions.ts';

export interface BuildOptions {
  readonly world: WorldBuilder;
  /** The duration of the run. */
  readonly duration: Micros;
  /** The builders of the custom component types, by name. */
  readonly custom: Readonly<Record<string, CustomComponent>>;
  readonly use: UseModels;
}

/** Returns the link options. Links are TCP streams, so a caller notices a process that is down. Calls use a connection pool. */
export function networkOf(design: Design): object {
  const { network: values } = design;
  const between = (one: Field): object | undefined =>
    isSet({ values }, one) ? { latency: values[one.key] } : undefined;
  return {
    transport: 'stream',
    connections: 'pooled',
    ...(valueOf({ values }, RESET_ON_CRASH) && { resetOnCrash: true }),
    ...defined({
      latency: values[LATENCY.key],
      betweenZones: between(BETWEEN_ZONES),
      betweenRegions: between(BETWEEN_REGIONS),
      regions: userRegionLinks(design),
    }),
  };
}

/** Builds the nodes of all components. If a model rejects its options, the error names the component and its line. */
export function buildNodes(design: Design, options: BuildOptions): Site {
  const { world, duration, use } = options;
  const components = expandComponents(design);
  // All references are created first, so that components can refer to each other in any order.
  const nodes = new Map([...components].map(([name, one]) => [name, nodeIdsOf(one).map((id) => world.ref(id))]));
  for (const store of [...components.values()].filter(hasOperator))
    nodes.set(operatorName(store), [world.ref(operatorName(store))]);
  const betweenRegions = valueOf({ values: design.network }, BETWEEN_REGIONS);
  const regionLatency = betweenRegions === undefined ? undefined : upperBoundOf(betweenRegions);
  const site: Site = { components, nodes, duration, use, ...defined({ regionLatency }) };
  for (const component of components.values()) {
    try {
      buildComponent(component, site, options);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw locatedError(design, pathTo(component), error);
    }
  }
  buildOperator(site, world);
  return site;
}

function buildComponent(component: Component, shared: Site, { world, custom }: BuildOptions): void {
  const nodes = refsOf<unknown>(shared, component.name);
  const buildCustom = Object.hasOwn(custom, component.is) ? custom[component.is] : undefined;
  const declared = { ...declarationOf(component, shared), ...defined({ hostedBy: hostOf(component) }) };
  const byLocation = new Map<string, AnyNodeOptions>();
  const build = (site: Site, index: number): AnyNodeOptions =>
    component.type.isUniform?.(component, site) === true
      ? byLocation.getOrInsertComputed(JSON.stringify(site.location), () =>
          component.type.build(component, site, index),
        )
      : component.type.build(component, site, index);
  for (const [i, self] of nodes.entries()) {
    const location = locationOf(component, i);
    const site: Site = { ...shared, location };
    const options =
      buildCustom === undefined
        ? build(site, i)
        : customNode(component, buildCustom, { self, nodes, calls: downstreamCalls(component.calls, site) });
    world.node(self as NodeRef<never>, {
      ...options,
      component: { ...declared, isBuiltIn: buildCustom === undefined },
      ...networkLocation(component, location, site),
      ...multiplexedOf(component, site),
    });
  }
  if (!hasOperator(component)) return;
  const owner = declared.name;
  world.node(refOf(shared, operatorName(component)), {
    ...operatorNode(component, shared),
    component: { name: operatorName({ ...component, name: owner }), type: 'failover operator', owner, isBuiltIn: true },
  });
}

function customNode(
  { is, values }: Component,
  build: CustomComponent,
  context: Omit<CustomComponentContext, 'options'>,
): AnyNodeOptions {
  const node: unknown = build({ ...context, options: values[WITH.key] });
  const isAsync = typeof node === 'function' || typeof (node as { then?: unknown } | undefined)?.then === 'function';
  if (!isAsync) return asNode(node as ReturnType<CustomComponent>);
  const expected =
    'node options with an actor, such as `{ actor: kvStore() }`, because a design runs only actors. To test async code, write a TypeScript scenario with `asyncNodes`; `orrery convert` turns this design into one';
  throw new ConfigError(`uses.${is}`, 'an async function', expected);
}

/** Describes a component for the result. Only the name of a companion, such as `orders.brokers`, contains a dot. */
function declarationOf(component: Component, { components }: Site): NodeComponent {
  const { type } = component;
  const name = componentName(component);
  const [owner = name, companion] = name.split('.');
  if (companion !== undefined) return { name, type: companion, owner, hasPrimary: true };
  const endpoints = (type.endpoints?.(component) ?? type.clients?.endpoints(component) ?? []).filter(
    (one) => one !== '',
  );
  const awaited = component.calls
    .filter((call) => !valueOf(call, ASYNC))
    .flatMap((call) => [call.to, valueOf(call, CALL_CACHE) ?? call.to])
    .flatMap((callee) => components.get(callee) ?? []);
  const waitsFor = [...new Set(awaited.map(componentName))];
  const optional = defined({
    consumes: consumedBy(component),
    isManaged: type.isManaged?.(component) || undefined,
    hasPrimary: isReplicaGroup(component) || undefined,
    endpoints: endpoints.length === 0 ? undefined : endpoints,
  });
  return { name, type: type.name, waitsFor, ...optional };
}

/** Returns the node option that lists the nodes to which a component has one multiplexed connection. */
function multiplexedOf(component: Component, site: Site): { readonly multiplexed?: readonly NodeRef[] } {
  const callees = component.calls.filter((call) => valueOf(call, CONNECTIONS) === 'multiplexed').map(({ to }) => to);
  const multiplexed = [...callees, ...(component.type.multiplexes?.(component) ?? [])].flatMap((name) =>
    refsOf(site, name),
  );
  return multiplexed.length === 0 ? {} : { multiplexed };
}

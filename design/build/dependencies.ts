/** Describes which components the work of a design cannot do without, for the review of a search's verdicts. */
import type { Origins, Tier } from '../../sim/internal.ts';
import { splitScope } from '../../sim/slo/scoped-target.ts';
import { valueOf } from '../core/field.ts';
import type { Component } from '../framework/component-type.ts';
import { electsByMajority } from '../framework/replication.ts';
import { consumedBy, Routes, type Hop } from '../framework/routes.ts';
import { componentName, refsOf, type Topology } from '../framework/site.ts';
import { SHARDS } from '../framework/standard-fields.ts';

const REQUESTS = ['reads', 'writes'] as const;
type Requests = (typeof REQUESTS)[number];

/** `scope` is that of an SLO. If it names a component that serves calls, their callers are the origins. */
export function originsOf(topology: Topology, scope = ''): Origins {
  const { components } = topology;
  const routes = new Routes(components);
  const known = new Map<string, Tier>();
  const tierOf = (component: Component, needs: Tier['needs']): Tier => ({
    name: componentName(component),
    nodes: refsOf(topology, component.name).map(({ id }) => id),
    needs,
    needsMajority:
      (component.type.isConsensusGroup === true || electsByMajority(component)) && valueOf(component, SHARDS) === 1,
  });

  /** A caller only looks up addresses at a locator, and then calls the nodes behind it. */
  const withoutLocator = (hop: Hop, requests: Requests): readonly Hop[] =>
    hop[0].type.locator === undefined ? [hop] : routes.requiredHopsOf(hop, requests).flat();

  const needsOf = (hop: Hop, requests: Requests): Tier['needs'] =>
    routes
      .requiredHopsOf(hop, requests)
      .map((hops) => hops.flatMap((one) => withoutLocator(one, requests)).map((one) => calleeAt(one, requests)));

  function calleeAt(hop: Hop, requests: Requests): Tier {
    const [component, endpoint] = hop;
    const key = `${component.name}\n${endpoint}\n${requests}`;
    const needs: (readonly Tier[])[] = [];
    if (!known.has(key)) {
      // It is stored first, because calls can form a cycle.
      known.set(key, tierOf(component, needs));
      if (component.type.buffers !== true) needs.push(...needsOf(hop, requests));
    }
    return known.get(key) as Tier;
  }

  const { name, endpoint } = splitScope(scope);
  const all = [...components.values()];
  const measured = all.filter((one) => componentName(one) === name && one.type.buffers !== true);
  const callers = all.filter(({ calls }) => measured.some((one) => calls.some(({ to }) => to === one.name)));
  if (callers.length > 0) {
    const endpoints = endpoint === undefined ? routes.endpoints : [endpoint];
    const hops = measured.flatMap((one) => endpoints.map((at): Hop => [one, at]));
    const needs = hops.flatMap((hop) => REQUESTS.map((requests) => [calleeAt(hop, requests)]));
    return callers.map((caller) => tierOf(caller, needs));
  }
  return all.flatMap((component) => {
    const { clients } = component.type;
    if (clients !== undefined) {
      const reads = clients.readShare(component);
      const kinds = REQUESTS.filter((kind) => (kind === 'reads' ? reads > 0 : reads < 1));
      const needs = clients
        .endpoints(component)
        .flatMap((at) => kinds.flatMap((kind) => needsOf([component, at], kind)));
      return tierOf(component, needs);
    }
    const source = components.get(consumedBy(component) ?? '');
    if (source === undefined) return [];
    return tierOf(component, [[calleeAt([source, ''], 'writes')], ...needsOf([component, ''], 'writes')]);
  });
}

/** Builds the ledger of a design: an account for each component that requests can owe writes, messages or effects. */
import type { Account, Debt } from '../ledger/account.ts';
import type { Handover } from '../ledger/handovers.ts';
import { requestLedger, type RequestLedger } from '../ledger/request-ledger.ts';
import { valueOf } from '../core/field.ts';
import { ASYNC } from '../framework/call-fields.ts';
import { isOptionalCall, OPTIONAL } from '../framework/calls.ts';
import {
  listedComponents,
  nodesOfSubject,
  nonEmpty,
  type CheckContext,
  type Located,
} from '../framework/component-checks.ts';
import type { Component } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { Routes } from '../framework/routes.ts';
import { componentName, defined, refOf, type Topology } from '../framework/site.ts';

/** The checks that read the ledger, as a design lists them. */
const CHECKS: Readonly<Record<string, string>> = {
  writes: 'writes: never lost',
  messages: 'messages: never lost',
  effects: 'effects: exactly once',
  payments: 'payments: charged once',
};

function debtsTo({ component, routes, ...topology }: Located): readonly Debt[] {
  return [...topology.components.values()].flatMap((clients) =>
    (clients.type.clients?.endpoints(clients) ?? []).flatMap((endpoint): Debt | [] => {
      const times = routes.debtsOf([clients, endpoint]).get(componentName(component));
      if (times === undefined) return [];
      const special = defined({ endpoint: endpoint || undefined, times: times > 1 ? times : undefined });
      return { clients: refOf(topology, clients.name), ...special };
    }),
  );
}

/** `holders` can hold a request back, and `sideCallees` are the callees of asynchronous and optional calls. */
function accountOf(subject: Located, holders: readonly Component[], sideCallees: readonly Component[]): Account | [] {
  const { component, routes } = subject;
  const holding = (component.type.holding ?? effectHolding)(subject);
  if (holding === undefined) return [];
  const name = componentName(component);
  const all = routes.endpoints;
  const endpointsFrom = (one: Component): readonly string[] =>
    all.filter((endpoint) => routes.destinationsOf([one, endpoint]).has(name));
  const bound = (one: Component, handover: Handover | undefined): Handover | [] => {
    const endpoints = endpointsFrom(one);
    if (handover === undefined || endpoints.length === 0) return [];
    const isRegular = endpoints.some((endpoint) => routes.destinationsOf([one, endpoint], 'no fallbacks').has(name));
    return { ...handover, ...(endpoints.includes('') ? {} : { endpoints }), ...(isRegular ? {} : { standby: true }) };
  };
  const upstream = holders.filter((one) => !('queue' in holding && one === component) && endpointsFrom(one).length > 0);
  const handovers = [
    ...upstream.flatMap((one) => bound(one, one.type.handover?.(one, subject, name))),
    ...sideCallees.flatMap((one) =>
      bound(one, { by: 'side calls', from: nodesOfSubject({ ...subject, component: one }) }),
    ),
  ];
  const backlog = upstream.flatMap((one) => one.type.backlog?.(one, subject) ?? []);
  const check = Object.keys(component.type.checks ?? {}).flatMap((key) => CHECKS[key] ?? [])[0];
  return { name, ...holding, ...defined({ check }), ...nonEmpty({ debts: debtsTo(subject), handovers, backlog }) };
}

/**
 * Returns the components that receive work after its request has succeeded, and that neither keep it nor pass it to one that
 * does. A cache may drop anything.
 */
function plainSinks({ components, routes }: CheckContext): ReadonlySet<string> {
  const all = [...components.values()];
  const keepers = all.filter(({ type }) => type.holding !== undefined).map(componentName);
  const deferred = all.flatMap(({ type, calls }) =>
    calls.filter((call) => !valueOf(call, OPTIONAL) && (valueOf(call, ASYNC) || type.handover !== undefined)),
  );
  const reachesKeeper = (callee: Component): boolean =>
    routes.endpoints.some((endpoint) => keepers.some((name) => routes.destinationsOf([callee, endpoint]).has(name)));
  const callees = deferred.map(({ to }) => components.get(to) as Component);
  return new Set(callees.filter((one) => one.type.isCache !== true && !reachesKeeper(one)).map(({ name }) => name));
}

export function buildAccounts(topology: Topology): readonly Account[] {
  const { components } = topology;
  const context: CheckContext = { ...topology, routes: new Routes(components) };
  const all = [...components.values()];
  const holders = all.filter(({ type }) => (type.handover ?? type.backlog) !== undefined);
  const called = new Set(all.flatMap(({ calls }) => calls.filter(isOptionalCall).map(({ to }) => to)));
  const sideCallees = listedComponents(topology, ({ name }) => called.has(name));
  const plain = plainSinks(context);
  return listedComponents(topology, ({ name, type }) => type.holding !== undefined || plain.has(name)).flatMap(
    (component) => accountOf({ ...context, component }, holders, sideCallees),
  );
}

export const buildLedger = (topology: Topology, accounts = buildAccounts(topology)): RequestLedger =>
  topology.use({ requestLedger }).requestLedger({ accounts });

/** Warns about components that are valid by themselves, but do not fit together. */
import { sum } from '../../sim/base/collections.ts';
import * as types from '../components/index.ts';
import { EMBEDDED } from '../components/load-balancer.ts';
import { INBOX } from '../components/workers.ts';
import type { CallDesign, Design } from '../core/design.ts';
import { isSet, valueOf } from '../core/field.ts';
import { isDisabled } from '../core/special-values.ts';
import { CALL_AS, CALL_ENDPOINT, POOL, PREFER, UPDATE } from '../framework/call-fields.ts';
import { CALL_FOR, withoutIgnoredOptions } from '../framework/calls.ts';
import type { Component } from '../framework/component-type.ts';
import { locationOf, regionsOf } from '../framework/placement.ts';
import { resolvedCalls } from '../framework/resolved-calls.ts';
import { callsFor, consumedBy, Routes, sendsCommands } from '../framework/routes.ts';
import { instancesOf, REGION, ZONES } from '../framework/standard-fields.ts';
import { pathTo, pathToCall, type Inconsistency } from '../framework/validation.ts';
import { isBuiltIn } from '../language/component-types.ts';
import { fixedRoutingOf } from './call-option-problems.ts';
import { connectionLimitOf } from './ineffective-fields.ts';

type Components = ReadonlyMap<string, Component>;

const flaw = (code: string, path: string, message: string): Inconsistency => ({ path, message, code, isWarning: true });

/** The requests of one kind for one endpoint. */
interface Arrival {
  readonly at: Component;
  readonly kind: 'reads' | 'writes';
  readonly endpoint: string;
}

const BOTH = ['reads', 'writes'] as const;

/** Follows the requests of clients. A component that creates its own may send any kind. */
function arrivalsIn(all: Components): readonly Arrival[] {
  const arrivals = new Map<string, Arrival>();
  const add = (at: Component | undefined, kinds: readonly Arrival['kind'][], endpoint: string): void => {
    if (at !== undefined)
      for (const kind of kinds) arrivals.set(`${at.name} ${kind} ${endpoint}`, { at, kind, endpoint });
  };
  for (const one of all.values()) {
    const { clients, notCallable } = one.type;
    const reads = sendsCommands(one, all) ? 0 : clients?.readShare(one);
    const kinds = BOTH.filter((kind) => reads !== (kind === 'reads' ? 0 : 1));
    if (clients !== undefined) for (const endpoint of clients.endpoints(one)) add(one, kinds, endpoint);
    else if (notCallable !== undefined || !isBuiltIn(one.is)) add(one, BOTH, '');
  }
  for (const { at, kind, endpoint } of arrivals.values()) {
    for (const call of callsFor([at, endpoint]))
      if ((valueOf(call, CALL_FOR) ?? kind) === kind)
        add(all.get(call.to), [isSet(call, CALL_AS) ? 'reads' : kind], valueOf(call, CALL_ENDPOINT) ?? endpoint);
    for (const one of all.values()) if (consumedBy(one) === at.name) add(one, BOTH, endpoint);
  }
  return [...arrivals.values()];
}

function unmadeCall(caller: Component, call: CallDesign, arrivals: readonly Arrival[]): Inconsistency | [] {
  const wanted = valueOf(call, CALL_FOR);
  const own = arrivals.filter(({ endpoint }) => (call.endpoint ?? endpoint) === endpoint);
  if (wanted === undefined || own.length === 0 || own.some(({ kind }) => kind === wanted)) return [];
  const message = `is never made, because no ${wanted} arrive here; ${wanted === 'reads' ? 'replace `for` with `as: read`' : 'remove `for`'}, or change \`reads\` of the clients`;
  return flaw('ineffective-setting', pathToCall(caller, call), message);
}

function unusedUpdate(caller: Component, call: CallDesign, arrivals: readonly Arrival[]): Inconsistency | [] {
  const own = arrivals.filter(({ endpoint }) => (call.endpoint ?? endpoint) === endpoint);
  if (!isSet(call, UPDATE) || own.length === 0 || own.some(({ kind }) => kind === 'writes')) return [];
  const message = 'has no effect, because no writes arrive here; set `reads` of the clients below 100%';
  return flaw('ineffective-setting', `${pathToCall(caller, call)}.${UPDATE.key}`, message);
}

/** A server answers an endpoint that it lacks, without the calls that another backend would make for it. */
function misroutedEndpoints(
  balancer: Component,
  arrivals: readonly Arrival[],
  all: Components,
): readonly Inconsistency[] {
  const endpointsOf = ({ to }: CallDesign): readonly string[] =>
    all.get(to)?.type.endpoints?.(all.get(to) as Component) ?? [];
  return arrivals.flatMap(({ endpoint }) => {
    const calls = callsFor([balancer, endpoint]);
    const owner = calls.find((call) => endpointsOf(call).includes(endpoint));
    const other = calls.find((call) => endpointsOf(call).length > 0 && !endpointsOf(call).includes(endpoint));
    if (owner === undefined || other === undefined) return [];
    const message = `${other.to} also answers requests for "${endpoint}", which is an endpoint of ${owner.to}; set \`routes: { ${endpoint}: ${owner.to} }\``;
    return flaw('misrouted-work', pathTo(balancer), message);
  });
}

/** Each message goes to one worker, so it has the effects of only one group. An inbox holds effects of the group's own. */
function competingWorkers(queue: Component, routes: Routes): Inconsistency | [] {
  const ends = [...routes.components.values()].filter(({ calls, type }) => calls.length === 0 && type.isCache !== true);
  const effectsOf = (workers: Component): string => {
    const reached = routes.endpoints.flatMap((endpoint) => [
      ...routes.destinationsOf([workers, endpoint], 'no fallbacks'),
    ]);
    const own = isSet(workers, INBOX) ? [workers] : ends.filter((one) => one !== workers && reached.includes(one.name));
    return own.map(({ name }) => name).join();
  };
  const groups = routes.consumersOf(queue.name);
  const names = groups.map(({ name }) => name).join(' or ');
  const message = `each message goes to only one of ${names}, which have different effects; give each its own queue`;
  return new Set(groups.map(effectsOf)).size < 2 ? [] : flaw('misrouted-work', pathTo(queue), message);
}

function oversizedPools(store: Component, all: Components): Inconsistency | [] {
  const limit = connectionLimitOf(store);
  const poolOf = ({ calls }: Component): number =>
    Math.max(0, ...calls.map((call) => (call.to === store.name && valueOf(call, POOL)) || 0));
  const total = sum([...all.values()].map((one) => instancesOf(one) * poolOf(one)));
  const message = `the pools of its callers can open ${total} connections, and it accepts ${limit}; lower \`pool\`, or raise \`max connections\``;
  return total > limit ? flaw('oversized-pools', pathTo(store), message) : [];
}

/** Real users reach the nearest edge or region, but a call takes turns among all instances. */
function distantInstances(clients: Component, call: CallDesign, all: Components): Inconsistency | [] {
  const callee = all.get(call.to);
  if (callee === undefined || isSet(call, PREFER)) return [];
  if (callee.type.isLeaderless === true || fixedRoutingOf(callee) !== undefined) return [];
  const regions = new Set(Array.from({ length: instancesOf(callee) }, (_, i) => locationOf(callee, i).region));
  const home = regionsOf(clients).find((region) => regions.has(region));
  const distant = [...regions].filter((region) => region !== home);
  if (home === undefined || distant.length === 0) return [];
  const message = `users in ${home} are also sent to the instances of "${callee.name}" in ${distant.join(', ')}; set \`prefer: same region\` on this call`;
  return flaw('distant-instances', pathToCall(clients, call), message);
}

/** Users, providers and the control plane are outside the zones of the system. */
const OUTSIDE = [
  types.CLIENTS,
  types.CDN,
  types.DNS,
  types.PAYMENT_SERVICE,
  types.CARD_PROVIDER,
  types.COURIER,
  types.WEBHOOK_RECEIVER,
  types.MONITOR,
  types.RELEASE,
];

function unplacedComponent(one: Component, { faults }: Design): readonly Inconsistency[] {
  // A managed service spans the zones of its region by itself.
  if (OUTSIDE.includes(one.type) || one.type.isManaged?.(one) === true || valueOf(one, EMBEDDED)) return [];
  return Object.entries({ zone: ZONES, region: REGION }).flatMap(([place, setting]) => {
    const failing = new Set(
      faults.flatMap((fault) => (fault.kind === `${place}-outage` && !isDisabled(fault) ? fault.on : [])),
    );
    const message = `is in none of the ${place}s that fail (${[...failing].join(', ')}), so it survives every outage; set \`${setting.name}\``;
    return failing.size === 0 || isSet(one, setting) ? [] : flaw('unplaced-component', pathTo(one), message);
  });
}

export function structureWarnings(design: Design, listed: Components): readonly Inconsistency[] {
  const callsOf = (one: Component): readonly CallDesign[] =>
    resolvedCalls(one, listed).map((call) => withoutIgnoredOptions(call, one.type));
  const all = new Map([...listed].map(([name, one]) => [name, { ...one, calls: callsOf(one) }]));
  const arrivals = Map.groupBy(arrivalsIn(all), ({ at }) => at);
  const routes = new Routes(all);
  return [...all.values()].flatMap((one) => {
    const own = arrivals.get(one) ?? [];
    return [
      one.calls.flatMap((call) => unmadeCall(one, call, own)),
      one.calls.flatMap((call) => unusedUpdate(one, call, own)),
      one.type.clients === undefined ? [] : one.calls.flatMap((call) => distantInstances(one, call, all)),
      one.type.picksOneCallee === true ? misroutedEndpoints(one, own, all).slice(0, 1) : [],
      one.type.sharesWork === true ? competingWorkers(one, routes) : [],
      one.type.storesValues === true ? oversizedPools(one, all) : [],
      unplacedComponent(one, design),
    ].flat();
  });
}

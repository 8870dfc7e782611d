/** Decides the types, endpoints and names of the components. */
import type { Micros } from '../../sim/index.ts';
import { sumOf } from '../base/collections.ts';
import type { Call, Request } from '../traces/request.ts';
import { cachesOf, type CacheAside, type Caches } from './caches.ts';
import type { Component, Operation, Topology } from './components.ts';
import type { ComponentType } from './design.ts';
import { endpointsOf, type Endpoint } from './endpoints.ts';
import { uniqueNames } from './names.ts';
import { learnPolicies, retryNotes, type Policy } from './policies.ts';
import { MAX_STEPS, stepsOf, type CallStep } from './steps.ts';
import { accessOf, isCache, isSql, isUniform, sharedQueues, type Access } from './stores.ts';

export interface NamedEndpoint {
  readonly name: string;
  readonly description: string;
  readonly requests: readonly Request[];
  readonly steps: readonly CallStep[];
  readonly site: CacheAside | undefined;
}

export interface NamedComponent {
  readonly component: Component;
  readonly name: string;
  /** The name that its callers use, which for workers is that of their queue. */
  readonly address: string;
  readonly type: ComponentType;
  readonly endpoints: readonly NamedEndpoint[];
  /** The policy of its calls to each operation. */
  readonly policies: ReadonlyMap<Operation, Policy>;
}

export interface Layout {
  readonly components: ReadonlyMap<Component, NamedComponent>;
  readonly endpointOf: (request: Request) => NamedEndpoint;
  readonly clientPolicies: ReadonlyMap<Operation, Policy>;
  readonly access: Access;
  readonly caches: Caches;
  /** The workers to whose queue one request publishes from several places. */
  readonly sharedQueues: ReadonlySet<Component>;
  readonly notes: readonly string[];
  /** Returns an unused name for a component. */
  readonly newName: (text: string) => string;
}

export function layoutOf(topology: Topology, resolution: Micros): Layout {
  const policiesOf = (calls: readonly Call[]): ReadonlyMap<Operation, Policy> =>
    learnPolicies(calls, topology, resolution);
  const clientPolicies = policiesOf(topology.entries.flatMap(({ call }) => call ?? []));
  const policies = topology.components.map(({ operations }) =>
    policiesOf(operations.flatMap(({ requests }) => requests.flatMap(({ calls }) => calls))),
  );
  const access = accessOf(topology);
  const caches = cachesOf(topology, access, resolution);
  const endpoints = endpointsOf(topology, caches);
  const named = new Map<Endpoint, NamedEndpoint>();
  const ownEndpoints = ({ operations }: Component): Endpoint[] =>
    operations.flatMap((one) => endpoints.of.get(one) ?? []);
  for (const component of topology.components) {
    const newName = uniqueNames('endpoint');
    for (const [operation, group] of Map.groupBy(ownEndpoints(component), (one) => one.operation)) {
      for (const [i, endpoint] of group.entries()) {
        const { requests } = endpoint;
        const isSplit = group.length > 1;
        const steps = stepsOf(recordedOf(requests), topology.targetOf, resolution);
        const suffix = isSplit ? suffixOf(steps, caches.found.get(operation), i) : '';
        named.set(endpoint, {
          name: newName(`${/[\p{L}\p{N}]/u.test(operation.name) ? operation.name : 'root'} ${suffix}`),
          description: isSplit ? `${operation.name}, call pattern ${i + 1} of ${group.length}` : operation.name,
          requests,
          steps,
          site: caches.sites.get(operation),
        });
      }
    }
  }
  const types = typesOf(topology, [...named.values()], access, caches);
  const newName = uniqueNames('service');
  const names = namesOf(topology.components, newName);
  const components = topology.components.map((component, i): NamedComponent => {
    const own = ownEndpoints(component);
    const type = types.get(component) ?? 'server';
    const all = own.map((one) => named.get(one) as NamedEndpoint);
    const parts = type === 'server' || all.length === 1 ? all : [merged(all)];
    if (parts !== all) for (const one of own) named.set(one, parts[0] as NamedEndpoint);
    const name = names.get(component) as string;
    const address = type === 'workers' ? newName(queueNameOf(component, topology)) : name;
    return { component, name, address, type, endpoints: parts, policies: policies[i] ?? new Map() };
  });
  const crowded = components.filter((one) => one.endpoints.some(({ steps }) => steps.length === MAX_STEPS));
  return {
    components: new Map(components.map((one) => [one.component, one])),
    endpointOf: (request) => named.get(endpoints.endpointOf(request)) as NamedEndpoint,
    clientPolicies,
    access,
    caches,
    sharedQueues: sharedQueues(topology),
    notes: [
      ...crowded.map(
        ({ name }) => `"${name}" has an endpoint with too many callees. The rarest count as its own time.`,
      ),
      ...retryNotes('clients', clientPolicies),
      ...components.flatMap((one) => retryNotes(`"${one.name}"`, one.policies)),
    ],
    newName,
  };
}

/** Returns the requests that have a span, or all if none has one. */
export function recordedOf(requests: readonly Request[]): readonly Request[] {
  const recorded = requests.filter(({ isLost }) => !isLost);
  return recorded.length > 0 ? recorded : requests;
}

const merged = (endpoints: readonly NamedEndpoint[]): NamedEndpoint => ({
  ...(endpoints[0] as NamedEndpoint),
  description: endpoints.map(({ description }) => description).join(', '),
  requests: endpoints.flatMap(({ requests }) => requests),
});

/** The busiest component of a service gets its name, and the others a suffix. */
function namesOf(components: readonly Component[], newName: (text: string) => string): ReadonlyMap<Component, string> {
  const sizeOf = ({ operations, lap, role }: Component): number =>
    lap > 0 || role === 'external' ? 0 : sumOf(operations, ({ requests }) => requests.length);
  const services = new Set<string>();
  const nameOf = ({ service, role, lap }: Component): string => {
    const suffix = lap > 0 ? 'callback' : services.has(service) ? SUFFIXES[role] : '';
    services.add(service);
    return newName(`${service} ${suffix}`);
  };
  return new Map(components.toSorted((a, b) => sizeOf(b) - sizeOf(a)).map((one) => [one, nameOf(one)]));
}

/** Each service that consumes a topic has its own queue. */
function queueNameOf({ destination, service }: Component, { components }: Topology): string {
  if (destination === undefined) return `${service} queue`;
  const isShared = components.some(
    (one) => one.role === 'consumer' && one.destination === destination && one.service !== service,
  );
  return isShared ? `${destination} ${service}` : destination;
}

const SUFFIXES = { service: 'server', consumer: 'workers', external: 'external' } as const;

/** Names an endpoint of a split operation by the result of its cache lookup, or else by a letter. */
function suffixOf(steps: readonly CallStep[], site: CacheAside | undefined, index: number): string {
  const shareOf = (target: Operation | undefined): number => steps.find((one) => one.target === target)?.share ?? 0;
  const misses = shareOf(site?.load);
  if (shareOf(site?.lookup) < 0.9 || (misses > 0.1 && misses < 0.9)) return String.fromCodePoint(97 + index);
  return misses > 0.5 ? 'miss' : 'hit';
}

/** The language takes a call to a `cache` for a lookup in front of the next store, so then one of them is a `server`. */
function typesOf(
  { components }: Topology,
  endpoints: readonly NamedEndpoint[],
  { stores }: Access,
  { hitRates }: Caches,
): ReadonlyMap<Component, ComponentType> {
  const types = new Map<Component, ComponentType>();
  for (const one of components) {
    if (one.role === 'consumer') types.set(one, 'workers');
    else if (stores.has(one)) types.set(one, isSql(one) ? 'sql database' : 'kv store');
    else if (isCache(one) && isUniform(one)) types.set(one, 'cache');
  }
  for (const { steps, site } of endpoints) {
    const hasLoad = steps.some(({ target }) => target === site?.load);
    const plain = steps.filter(({ target }) => !hasLoad || (target !== site?.lookup && target !== site?.fill));
    const targets = plain.map(({ target }) => target.component);
    for (const [i, cache] of targets.entries()) {
      if (types.get(cache) !== 'cache') continue;
      for (const store of targets.slice(i).filter((one) => stores.has(one)))
        types.delete(hitRates.has(cache) ? store : cache);
    }
  }
  return types;
}

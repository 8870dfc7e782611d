/** Recognises the cache-aside pattern: a lookup, then a load only on a miss, and perhaps a fill. */
import { countOf, largestGroups, sumOf } from '../base/collections.ts';
import { endOf, startOf, type Call, type Request } from '../traces/request.ts';
import type { Component, Operation, Topology } from './components.ts';
import { isCache, isDatabase, isUniform, type Access } from './stores.ts';

export interface CacheAside {
  readonly lookup: Operation;
  readonly load: Operation;
  readonly fill: Operation | undefined;
  readonly lookups: number;
  readonly misses: number;
}

export interface Caches {
  /** The pattern of each operation that has it, and those of them that a `cache` with a hit rate describes. */
  readonly found: ReadonlyMap<Operation, CacheAside>;
  readonly sites: ReadonlyMap<Operation, CacheAside>;
  readonly hitRates: ReadonlyMap<Component, number>;
}

/** The fraction of the requests that may deviate from the pattern. */
const EXCEPTIONS = 0.02;

const isLookup = ({ component, name }: Operation): boolean => isCache(component) && /get/i.test(name);

function siteOf(operation: Operation, { targetOf }: Topology, resolution: number): CacheAside | undefined {
  const requests = operation.requests.filter(({ isError, isLost }) => !isError && !isLost);
  const lookup = largestGroups(
    requests.flatMap(({ calls }) => calls.map(targetOf)).filter(isLookup),
    (one) => one,
  )[0]?.[0];
  if (lookup === undefined) return undefined;
  const after = ({ calls }: Request, steps: number): Call | undefined => {
    const index = calls.findIndex((call) => targetOf(call) === lookup);
    return index < 0 ? undefined : calls[index + steps];
  };
  const targetAfter = (request: Request, steps: number): Operation | undefined => {
    const previous = after(request, steps - 1);
    const call = after(request, steps);
    return previous && call && endOf(previous) <= startOf(call) + resolution ? targetOf(call) : undefined;
  };
  const callsTo = (target: Operation): number =>
    sumOf(requests, ({ calls }) => countOf(calls, (call) => targetOf(call) === target));
  const isOnly = (count: number, target: Operation): boolean => count >= (1 - EXCEPTIONS) * callsTo(target);
  const lookups = countOf(requests, (request) => after(request, 0) !== undefined);
  if (!isOnly(lookups, lookup)) return undefined;
  for (const [load, missed] of largestGroups(requests, (request) => targetAfter(request, 1)).slice(0, 4)) {
    if (load === undefined || isCache(load.component) || load.component.role === 'consumer') continue;
    if (missed.length === lookups || !isOnly(missed.length, load)) continue;
    const [next, filled = []] = largestGroups(missed, (request) => targetAfter(request, 2))[0] ?? [];
    const isFill = next?.component === lookup.component && isOnly(filled.length, next);
    if (isFill || isDatabase(load.component))
      return { lookup, load, fill: isFill ? next : undefined, lookups, misses: missed.length };
  }
  return undefined;
}

/** A cache has one hit rate and serves only reads. The calls to a cache that does not fit this stay ordinary calls. */
export function cachesOf(topology: Topology, access: Access, resolution: number): Caches {
  const operations = topology.components.flatMap((one) => one.operations);
  const found = operations.flatMap((one) => {
    const site = siteOf(one, topology, resolution);
    return site === undefined ? [] : [[one, site] as const];
  });
  const sites = new Map<Operation, CacheAside>();
  const hitRates = new Map<Component, number>();
  const reading = found.filter(([one]) => access.isReadOnly(one));
  for (const [cache, group] of Map.groupBy(reading, ([, { lookup }]) => lookup.component)) {
    const missRate = sumOf(group, ([, { misses }]) => misses) / sumOf(group, ([, { lookups }]) => lookups);
    const agree = group.every(
      ([, { lookups, misses }]) => Math.abs(misses - missRate * lookups) <= 3 * Math.sqrt(missRate * lookups),
    );
    // The language would take a plain call to the cache for a lookup in front of the next store.
    const precedesStore = ({ calls }: Request): boolean => {
      const targets = calls.map((call) => topology.targetOf(call).component);
      return targets.includes(cache) && targets.slice(targets.indexOf(cache)).some((one) => access.stores.has(one));
    };
    const others = operations.filter((one) => !group.some(([site]) => site === one));
    if (!agree || !isUniform(cache) || others.some(({ requests }) => requests.some(precedesStore))) continue;
    hitRates.set(cache, 1 - missRate);
    for (const [operation, site] of group) sites.set(operation, site);
  }
  return { found: new Map(found), sites, hitRates };
}

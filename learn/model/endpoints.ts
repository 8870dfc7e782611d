/**
 * Splits an operation into several endpoints if independent shares do not describe its calls. Only clients choose one of
 * several endpoints, so the split extends to the callers: each of their endpoints calls one endpoint of the callee.
 */
import { largestGroups, quantilesOf, sumOf } from '../base/collections.ts';
import { calleeOf, requestsOf, type Call, type Request } from '../traces/request.ts';
import type { Caches } from './caches.ts';
import type { Operation, Topology } from './components.ts';

export interface Endpoint {
  readonly operation: Operation;
  readonly requests: Request[];
}

export interface Endpoints {
  /** The endpoints of each operation, the largest first. */
  readonly of: ReadonlyMap<Operation, readonly Endpoint[]>;
  readonly endpointOf: (request: Request) => Endpoint;
}

const MAX_PATTERNS = 8;
const ALL_PATTERNS = 400;
const MIN_REQUESTS = 10;
const MIN_ROUTE_REQUESTS = 3;
const MIN_SHARE = 0.01;
/** The fraction of the requests that independent shares may get wrong. */
const MAX_DISTANCE = 0.05;
/** The fraction of a caller's requests that must have a pattern for all to go to its endpoint. */
const MAJORITY = 0.9;
const RECENT = 20;

type CallsByTarget = ReadonlyMap<Operation, readonly Call[]>;

/** Counts of the same magnitude belong to one pattern: 1, 2, 3 to 4, 5 to 8 and so on. */
const magnitudeOf = (count: number): number => (count === 0 ? 0 : 33 - Math.clz32(count - 1));

/** Compares the frequency of each combination of calls with the one that independent calls would have. */
function hasDistinctPatterns(requests: readonly CallsByTarget[], targets: readonly Operation[]): boolean {
  const counts = targets.map((target) => requests.map((calls) => calls.get(target)?.length ?? 0));
  const varies = (column: readonly number[]): boolean => {
    const at = quantilesOf(column.filter((count) => count > 0));
    return at(0.95) >= 2 * at(0.05) + 1;
  };
  if (counts.some(varies)) return true;
  const columns = counts.map((column) => column.map(magnitudeOf));
  const frequencies = columns.map((column) => Map.groupBy(column, (magnitude) => magnitude));
  const patterns = Map.groupBy(requests.keys(), (row) => columns.map((column) => column[row]).join());
  const excess = sumOf([...patterns.values()], (rows) => {
    const expected = columns.reduce(
      (count, column, i) => (count * (frequencies[i]?.get(column[rows[0] ?? 0] ?? 0)?.length ?? 0)) / requests.length,
      requests.length,
    );
    return Math.max(0, rows.length - expected - 2 * Math.sqrt(expected * (1 - expected / requests.length)));
  });
  return excess > MAX_DISTANCE * requests.length;
}

/**
 * Groups the rows that have no pattern yet by their callees, if these exclude each other, as the routes of a gateway do.
 * With independent shares, some simulated requests would take several routes and others none.
 */
function alternativesOf(
  calls: readonly CallsByTarget[],
  targets: readonly Operation[],
  taken: ReadonlySet<number>,
): readonly (readonly number[])[] {
  const rest = [...calls.keys()].filter((row) => !taken.has(row));
  const calleesOf = (row: number): number[] =>
    [...targets.keys()].filter((i) => calls[row]?.has(targets[i] as Operation));
  const groups = largestGroups(rest, (row) => calleesOf(row).join())
    .map(([, rows]) => rows)
    .filter((rows) => rows.length >= Math.max(MIN_ROUTE_REQUESTS, MIN_SHARE * calls.length));
  const sets = groups.map(([row = 0]) => calleesOf(row));
  const hasOwnCallee = (set: readonly number[]): boolean =>
    set.some((callee) => sets.every((other) => other === set || !other.includes(callee)));
  const routes = groups.filter((_, i) => hasOwnCallee(sets[i] as number[]));
  return routes.length > 1 ? routes : [];
}

/** Numbers the frequent patterns of an operation from 1, and records that of each request. Rare ones have none. */
function findPatterns(
  { requests }: Operation,
  callsOf: (request: Request) => CallsByTarget,
  patterns: Map<Request, number>,
  limit: number,
): void {
  const complete = requests.filter(({ isError, isLost }) => !isError && !isLost);
  if (complete.length < 2 * MIN_REQUESTS || complete.every(({ calls }) => calls.length === 0)) return;
  const calls = complete.map(callsOf);
  const made = calls.flatMap((one) => [...one.keys()]);
  const targets = largestGroups(made, (target) => target)
    .slice(0, 40)
    .map(([target]) => target);
  const isDistinct = hasDistinctPatterns(calls, targets);
  const partOf = (group: readonly Call[] = []): string => {
    const [first, ...rest] = group.map((call) => patterns.get(calleeOf(call)));
    return `${isDistinct ? magnitudeOf(group.length) : ''}/${rest.length === 0 ? (first ?? '') : ''}`;
  };
  const groups = largestGroups(calls.keys(), (row) => targets.map((one) => partOf(calls[row]?.get(one))).join());
  const frequent = groups.filter(([, rows]) => rows.length >= Math.max(MIN_REQUESTS, MIN_SHARE * complete.length));
  if (groups.length === 1) return;
  const chosen = frequent.slice(0, limit).map(([, rows]) => rows);
  const alternatives = isDistinct ? alternativesOf(calls, targets, new Set(chosen.flat())).slice(0, limit) : [];
  for (const [i, rows] of [...chosen, ...alternatives].entries())
    for (const row of rows) patterns.set(complete[row] as Request, i + 1);
  // A failure cuts the calls short, so such a request gets the pattern of a recent one that began in the same way.
  let row = 0;
  for (const request of requests) {
    if (request === complete[row]) {
      row++;
      continue;
    }
    const begun = [...callsOf(request).keys()];
    const from = Math.max(0, row - RECENT);
    const similar = calls.slice(from, from + RECENT).findLastIndex((one) => begun.every((target) => one.has(target)));
    const pattern = similar < 0 ? undefined : patterns.get(complete[from + similar] as Request);
    if (pattern !== undefined) patterns.set(request, pattern);
  }
}

export function endpointsOf({ components, entries, operationOf, targetOf }: Topology, { sites }: Caches): Endpoints {
  const operations = components.flatMap((one) => one.operations);
  const patterns = new Map<Request, number>();
  const limit = Math.min(MAX_PATTERNS, Math.floor(ALL_PATTERNS / operations.length) + 2);
  for (const operation of operations.toReversed()) {
    const site = sites.get(operation);
    const isOwn = (call: Call): boolean => targetOf(call) !== site?.load && targetOf(call) !== site?.fill;
    const callsOf = ({ calls }: Request): CallsByTarget => Map.groupBy(calls.filter(isOwn), targetOf);
    if (operation.component.role === 'service') findPatterns(operation, callsOf, patterns, limit);
  }
  const byPattern = new Map(operations.map((one) => [one, new Map<number | undefined, Endpoint>()]));
  const endpoints = new Map<Request, Endpoint>();
  const assign = (request: Request, pattern: number | undefined): void => {
    const operation = operationOf(request);
    const known = byPattern.get(operation) as Map<number | undefined, Endpoint>;
    const endpoint = known.getOrInsertComputed(pattern, () => ({ operation, requests: [] }));
    endpoint.requests.push(request);
    endpoints.set(request, endpoint);
  };
  for (const request of entries.flatMap(requestsOf)) assign(request, patterns.get(request));
  const of = new Map<Operation, readonly Endpoint[]>();
  for (const operation of operations) {
    const own = [...(byPattern.get(operation)?.values() ?? [])].sort((a, b) => b.requests.length - a.requests.length);
    of.set(operation, own);
    for (const { requests } of own) {
      for (const calls of Map.groupBy(
        requests.flatMap((one) => one.calls),
        targetOf,
      ).values()) {
        const callees = calls.flatMap(({ attempts }) => attempts.map(({ callee }) => callee));
        const [usual, group = []] = largestGroups(callees, (callee) => patterns.get(callee))[0] ?? [];
        for (const callee of callees) assign(callee, group.length >= MAJORITY * callees.length ? usual : undefined);
      }
    }
  }
  return { of, endpointOf: (request) => endpoints.get(request) as Endpoint };
}

/** Assigns requests to components and endpoints, so that the calls between components form no cycle. */
import { plural } from '../../sim/base/text.ts';
import { largestGroups } from '../base/collections.ts';
import {
  allRequests,
  calleeOf,
  requestsOf,
  type Call,
  type Entry,
  type Request,
  type Role,
} from '../traces/request.ts';
import { topologicalOrder, type Position } from './graph.ts';

export interface Component {
  readonly service: string;
  readonly role: Role;
  readonly system: string | undefined;
  readonly destination: string | undefined;
  /** How often its requests have returned to an earlier service of a cycle. */
  readonly lap: number;
  readonly operations: readonly Operation[];
}

/** The requests of a component that have one name. Rare names share the operation `other`. */
export interface Operation {
  readonly component: Component;
  readonly name: string;
  readonly requests: readonly Request[];
}

export interface Topology {
  /** Callers come before their callees. */
  readonly components: readonly Component[];
  readonly entries: readonly Entry[];
  readonly operationOf: (request: Request) => Operation;
  readonly targetOf: (call: Call) => Operation;
  readonly notes: readonly string[];
}

/** These limits keep the design readable, and within the limits of the language. */
const MAX_SERVICES = 250;
const MAX_CALLBACKS = 100;
const MAX_LAPS = 2;
const MAX_OPERATIONS = 20;
const ALL_OPERATIONS = 800;

const serviceKey = ({ role, service, system, destination }: Request): string =>
  [role, service, role === 'external' ? system : destination].join('\n');

export function topologyOf(entries: readonly Entry[]): Topology {
  const notes: string[] = [];
  const requests = allRequests(entries);
  const services = largestGroups(requests, serviceKey);
  if (services.length > MAX_SERVICES)
    notes.push(`${plural(services.length - MAX_SERVICES, 'rarely used service')} merged into "other".`);
  for (const [i, [, group]] of services.entries()) {
    for (const request of group) {
      if (i >= MAX_SERVICES) Object.assign(request, { service: 'other', role: 'service', destination: undefined });
      request.group = Math.min(i, MAX_SERVICES);
    }
  }
  const indexOf = (request: Request): number => request.group;
  const edges = Array.from({ length: Math.min(services.length, MAX_SERVICES + 1) }, () => new Set<number>());
  for (const request of requests)
    for (const call of request.calls) edges[indexOf(request)]?.add(indexOf(calleeOf(call)));
  const roots = largestGroups(entries, ({ request }) => indexOf(request)).map(([index]) => index);
  const positions = topologicalOrder(edges, roots);
  const groups = groupsByLap(entries, (request) => positions[indexOf(request)] as Position, notes);
  const limit = Math.max(2, Math.min(MAX_OPERATIONS, Math.floor(ALL_OPERATIONS / groups.length)));
  const components = groups.map((group) => componentOf(group, limit));
  const operations = components.flatMap((one) => one.operations);
  for (const [i, operation] of operations.entries()) for (const request of operation.requests) request.group = i;
  const operationOf = (request: Request): Operation => operations[request.group] as Operation;
  for (const service of new Set(components.filter(({ lap }) => lap > 0).map((one) => one.service)))
    notes.push(
      `"${service}" is in a cycle of calls. Its callbacks go to a separate component, which has its own cores.`,
    );
  return { components, entries, operationOf, targetOf: (call) => operationOf(calleeOf(call)), notes };
}

interface Group extends Position {
  readonly lap: number;
  readonly requests: Request[];
}

/** A call against the order of a cycle begins a new lap. Calls beyond the last lap become the caller's own time. */
function groupsByLap(entries: readonly Entry[], positionOf: (request: Request) => Position, notes: string[]): Group[] {
  const groups = new Map<string, Group>();
  const pending: [Request, Group][] = [];
  let callbacks = 0;
  let dropped = 0;
  const groupAt = (position: Position, lap: number): Group | undefined => {
    const key = `${position.rank} ${lap}`;
    if (lap > 0 && !groups.has(key) && (lap > MAX_LAPS || callbacks++ >= MAX_CALLBACKS)) return undefined;
    return groups.getOrInsertComputed(key, () => ({ ...position, lap, requests: [] }));
  };
  for (const request of entries.flatMap(requestsOf)) pending.push([request, groupAt(positionOf(request), 0) as Group]);
  for (const [request, from] of pending) {
    from.requests.push(request);
    request.calls = request.calls.filter((call) => {
      const to = positionOf(calleeOf(call));
      const group = groupAt(to, to.cycle === from.cycle ? from.lap + Number(to.rank <= from.rank) : 0);
      if (group === undefined) dropped++;
      else for (const { callee } of call.attempts) pending.push([callee, group]);
      return group !== undefined;
    });
  }
  if (dropped > 0) notes.push(`${plural(dropped, 'call')} deep in a cycle: counted as the caller's own time.`);
  return [...groups.values()].sort((a, b) => a.cycle - b.cycle || a.lap - b.lap || a.rank - b.rank);
}

/** Workers have no endpoints, so a consumer has one operation. */
function componentOf({ requests, lap }: Group, limit: number): Component {
  const { service, role, system, destination } = requests[0] as Request;
  const operations: Operation[] = [];
  const component = { service, role, system, destination, lap, operations };
  const names = largestGroups(requests, ({ operation }) => operation).map(([name]) => name);
  const kept = new Set(names.slice(0, names.length > limit ? limit - 1 : limit));
  const nameOf = ({ operation }: Request): string =>
    role === 'consumer' ? (names[0] as string) : kept.has(operation) ? operation : 'other';
  for (const [name, group] of Map.groupBy(requests, nameOf)) operations.push({ component, name, requests: group });
  operations.sort((a, b) => b.requests.length - a.requests.length);
  return component;
}

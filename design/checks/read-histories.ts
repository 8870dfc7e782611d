/** Builds the register histories of a store: the one that its callers saw, and the one that clients saw through caches and queues. */
import { requestIdOf } from '../../sim/history/request-ids.ts';
import { clientNodeOf, NEVER, type Micros, type NodeRef, type Operation } from '../../sim/index.ts';
import {
  DECLINED,
  UNKNOWN_VALUE,
  type ComponentRequest,
  type ComponentResponse,
} from '../../models/base/component-request.ts';
import { isAcknowledged, requestOf, type ReceivedCall } from '../observation/received-calls.ts';
import { appliedBy, plainWrites } from '../observation/store-writes.ts';

/** The requests of one client group for one endpoint, and the stores that they can reach. */
export interface RequestRoute {
  readonly clients: NodeRef;
  readonly endpoint?: string;
  /** The stores whose value a read can return. If several respond to one read, it returns the value of the first. */
  readonly reads?: readonly string[];
  /** The same for each call that a read waits for, but whose value it does not return. */
  readonly awaits?: readonly (readonly string[])[];
  /** The stores that every write is bound for. */
  readonly writes?: readonly string[];
  /** The stores that a write reaches if a load balancer or a fallback chooses them. */
  readonly choices?: readonly string[];
  /** The stores that only a share of the writes is bound for. */
  readonly shares?: readonly string[];
}

/** A read or a write of a register. */
export interface Access {
  readonly f: 'read' | 'write';
  /** The idempotency key, if it has one. */
  readonly id: string;
  readonly caller: string;
  readonly key: string;
  readonly value: unknown;
  readonly from: Micros;
  /** `Infinity` if the outcome is unknown. */
  readonly to: Micros;
  /** The operation of the history, if the caller is a client. */
  readonly op?: Operation;
}

/** A client's request, with its route. */
export interface ClientAccess extends Access {
  readonly op: Operation;
  readonly route: RequestRoute | undefined;
  /** For a write, the stores that it has reached, and those that its route reads instead of them. */
  storedFor?: readonly string[];
}

/** Health checks and monitors read `probe`, or a key with their name and the time. */
const isProbe = ({ key = '', operation }: ComponentRequest): boolean =>
  operation === undefined && (key === 'probe' || key.includes('@'));

export const readsIn = (calls: readonly ReceivedCall[]): readonly Access[] =>
  calls.flatMap((call) => {
    const request = requestOf(call);
    if (request?.op !== 'read' || isProbe(request)) return [];
    const { operation: id = '', key = id } = request;
    const value = (call.response as ComponentResponse | undefined)?.value;
    return { f: 'read', id, caller: call.caller, key, value, from: call.sentAt, to: call.acknowledgedAt };
  });

export const writesIn = (calls: readonly ReceivedCall[], appliesRetries = false): readonly Access[] =>
  [...plainWrites(calls).values()].flatMap((sameName) =>
    sameName.map((write): Access => {
      const { id, caller, key, value, sentAt } = write;
      const to = sameName.length === 1 ? appliedBy(write, appliesRetries) : Infinity;
      return { f: 'write', id, caller, key, value, from: sentAt, to };
    }),
  );

/** Joins the history with the calls of the clients. A read has no id in the history, so it is matched by the time of its response. */
export function clientAccesses(
  operations: readonly Operation[],
  calls: readonly ReceivedCall[],
  routes: readonly RequestRoute[],
): readonly ClientAccess[] {
  const routeOf = new Map(routes.map((route) => [`${route.clients.id}\n${route.endpoint ?? ''}`, route]));
  const requests = new Map<unknown, ComponentRequest>();
  for (const call of calls) {
    const request = requestOf(call);
    if (request === undefined) continue;
    if (request.op !== 'read') requests.set(request.operation, request);
    else if (isAcknowledged(call))
      requests.set(
        [call.caller, request.key, call.acknowledgedAt, (call.response as ComponentResponse).value].join('\n'),
        request,
      );
  }
  return operations.flatMap((op) => {
    const node = clientNodeOf(op);
    const isRead = op.f === 'read';
    const output = isRead && op.output === DECLINED ? UNKNOWN_VALUE : op.output;
    const request = requests.get(isRead ? [node, op.key, op.completedAt, output].join('\n') : op.input);
    if (request === undefined || op.background === true) return [];
    return {
      f: isRead ? 'read' : 'write',
      id: request.operation ?? '',
      caller: op.client,
      key: op.key,
      value: isRead ? output : op.input,
      from: op.invokedAt,
      to: op.outcome === 'ok' && output !== DECLINED ? op.completedAt : Infinity,
      op,
      route: routeOf.get(`${node}\n${request.endpoint ?? ''}`),
    };
  });
}

/**
 * Returns the writes of `store` with the intervals that clients saw. A write that never arrived counts too if its route uses the store,
 * because its client expects to read it, unless the design lets it skip the store and no other store has taken it instead.
 */
export function writesSeenByClients(
  store: string,
  received: readonly Access[],
  writes: ReadonlyMap<string, ClientAccess>,
  reads: readonly ClientAccess[],
): readonly Access[] {
  const users = new Set(reads.map(({ route }) => route));
  const arrived = new Set<ClientAccess>();
  const seen = received.map((write): Access => {
    const cause = writes.get(requestIdOf(write.id));
    if (cause?.key !== write.key) return write;
    if (arrived.has(cause)) return { ...write, to: Math.max(write.to, cause.to) };
    arrived.add(cause);
    users.add(cause.route);
    return { ...cause, value: write.value };
  });
  const isExpected = ({ route, op, storedFor = [] }: ClientAccess): boolean => {
    const { writes: bound = [], shares = [], choices = [] } = route ?? {};
    if (op.f !== 'write' || shares.includes(store)) return false;
    return bound.includes(store) || (users.has(route) && (storedFor.includes(store) || !choices.includes(store)));
  };
  return [...seen, ...[...writes.values()].filter((write) => !arrived.has(write) && isExpected(write))];
}

/** Extends each write until its client has the response too, because caches are invalidated in between. */
export const completedWrites = (
  received: readonly Access[],
  writes: ReadonlyMap<string, ClientAccess>,
): readonly Access[] =>
  received.map((write) => {
    const cause = writes.get(requestIdOf(write.id));
    return cause !== undefined && cause.to > write.to ? { ...write, caller: cause.caller, to: cause.to } : write;
  });

/**
 * Converts accesses to operations. Those that are not in the history get ids from `firstId` on. Events at one instant are concurrent.
 * A read is ordered as if it had begun `staleness` earlier (Δ-atomicity; Golab, Li and Shah, PODC 2011).
 */
export function asOperations(accesses: readonly Access[], firstId: number, staleness: Micros): readonly Operation[] {
  const startOf = ({ f, from }: Access): Micros => (f === 'read' ? from - staleness : from);
  const sorted = accesses.toSorted((a, b) => startOf(a) - startOf(b));
  const times = [...sorted.map(startOf), ...sorted.map(({ to }) => Math.min(to, NEVER))];
  const order = [...times.keys()].sort((a, b) => (times[a] as Micros) - (times[b] as Micros));
  const ranks = new Uint32Array(times.length);
  for (const [rank, event] of order.entries()) ranks[event] = rank;
  return sorted.map(({ f, caller, key, value, from, to, op }, i) => ({
    ...op,
    id: op?.id ?? firstId + i,
    client: caller,
    f,
    key,
    input: f === 'write' ? value : undefined,
    output: f === 'read' ? value : undefined,
    outcome: to < Infinity ? 'ok' : 'info',
    invoked: ranks[i] as number,
    completed: to < Infinity ? (ranks[sorted.length + i] as number) : Number.MAX_SAFE_INTEGER,
    invokedAt: from,
    completedAt: op?.completedAt ?? Math.min(to, NEVER),
  }));
}

/**
 * The choice of a node in the driver of a cluster in which any node serves any request.
 *
 * Calls rotate over the nearest members. A connection reset ejects a node for 1 s, and three consecutive timeouts for 5 s.
 * One call then probes it. If some nodes are further away than others, five consecutive errors also eject a node. Ejected
 * nodes are the last resort. Responses can announce new members.
 */
import { CallError, s, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import type { Attempt, CallScope, PolicyHost } from './policy.ts';

/** The part of a response that lists the members of a cluster. */
export interface ClusterResponse {
  readonly cluster?: { readonly version: number; readonly members: readonly string[] };
}

export interface Rotation {
  readonly targets: readonly NodeRef[];
  readonly members: readonly string[];
  readonly distances: readonly number[];
  readonly isRandom: boolean;
}

interface Address {
  isMember: boolean;
  /** The number of calls in progress. */
  open: number;
  /** The numbers of consecutive timeouts, and of consecutive failures of any kind. */
  timeouts: number;
  failures: number;
  /** The end of its ejection on the caller's clock, or 0. */
  ejectedUntil: Micros;
}

export interface RotationState {
  readonly addresses: Address[];
  /** The version of the membership. */
  version: number;
  /** The index of the last target. The first is random, so that callers are not in step. */
  last: number | null;
}

type Host = PolicyHost<RotationState>;

const MAX_TIMEOUTS = 3;
const MAX_FAILURES = 5;
const HEALTHY = { timeouts: 0, failures: 0, ejectedUntil: 0 } as const;

export const initialRotation = ({ targets, members }: Rotation): RotationState => ({
  addresses: targets.map(({ id }) => ({ isMember: members.includes(id), open: 0, ...HEALTHY })),
  version: 0,
  last: null,
});

/** Returns the index of the best target that this call has not tried. */
function choose(rotation: Rotation, tried: readonly number[], scope: CallScope, { ctx, read }: Host): number {
  const { addresses, last } = read();
  // A retry avoids the nodes that have just failed, and a hedge avoids the busy ones.
  const isRepeat = scope.attempt > tried.length || scope.isRetry === true;
  const costs: readonly ((address: Address, index: number) => number | boolean)[] = [
    (_, index) => tried.includes(index),
    ({ isMember }) => !isMember,
    ({ ejectedUntil }) => ejectedUntil > ctx.clock.monotonic,
    ({ failures }) => isRepeat && failures > 0,
    (_, index) => rotation.distances[index] as number,
    ({ open }) => isRepeat && open,
  ];
  let best = [...addresses.keys()];
  for (const costOf of costs) {
    const values = best.map((index) => Number(costOf(addresses[index] as Address, index)));
    const lowest = Math.min(...values);
    best = best.filter((_, i) => values[i] === lowest);
  }
  if (best.length > 1 && (rotation.isRandom || last === null)) return ctx.random.pick(best);
  return best.find((index) => index > (last ?? -1)) ?? (best[0] as number);
}

/** Makes one attempt, and adds its target to `tried`. */
export function* callNext<T>(
  rotation: Rotation,
  tried: number[],
  call: Attempt<T>,
  scope: CallScope,
  host: Host,
): Flow<T> {
  const { clock } = host.ctx;
  const index = choose(rotation, tried, scope, host);
  const update = (recipe: (address: Address) => unknown): void =>
    host.update((state) => void recipe(state.addresses[index] as Address));
  tried.push(index);
  host.update((state) => void (state.last = index));
  update((address) => {
    address.open++;
    // This call is the probe, and the others avoid the node until it succeeds.
    if (address.ejectedUntil !== 0) address.ejectedUntil = clock.monotonic + s(5);
  });
  try {
    const response = yield* call({ ...scope, route: { target: rotation.targets[index] as NodeRef } });
    update((address) => Object.assign(address, HEALTHY));
    return withoutCluster(response, rotation, host);
  } catch (error) {
    if (error instanceof CallError) update((address) => recordFailure(address, error, rotation, clock.monotonic));
    throw error;
  } finally {
    update((address) => address.open--);
  }
}

function recordFailure(address: Address, { kind, definite }: CallError, { distances }: Rotation, now: Micros): void {
  // The caller's own deadline or connection pool says nothing about the node.
  if (kind === 'overloaded' || (kind === 'timeout' && definite)) return;
  address.failures++;
  address.timeouts = kind === 'timeout' ? address.timeouts + 1 : 0;
  const isFailing = address.failures >= MAX_FAILURES && new Set(distances).size > 1;
  if (kind === 'reset') address.ejectedUntil = now + s(1);
  else address.ejectedUntil = address.timeouts >= MAX_TIMEOUTS || isFailing ? now + s(5) : 0;
}

/** Adopts the members that a response announces, and removes them from it. */
function withoutCluster<T>(response: T, { targets }: Rotation, host: Host): T {
  if ((response as ClusterResponse | undefined)?.cluster === undefined) return response;
  const { cluster, ...rest } = response as Required<ClusterResponse>;
  if (cluster.version > host.read().version)
    host.update((state) => {
      state.version = cluster.version;
      for (const [i, { id }] of targets.entries())
        (state.addresses[i] as Address).isMember = cluster.members.includes(id);
    });
  return rest as T;
}

/**
 * Failover among the nodes of a `limitStore`. In epoch e, the primary is node e mod n. A gateway that cannot reach it
 * asks the primary of the next epoch. As with Redis Sentinel, that node takes over only after its own probes have failed
 * for the failover time. A node that knows of a later epoch redirects the gateway.
 *
 * The primary replicates each admission asynchronously, so a failover can lose the latest counts. No quorum is needed:
 * each side of a partition gets a primary, and admits the whole limit. A restarted node first copies a peer's counts.
 */
import { CallError, copyOf, durationText, ms, reject } from '../../sim/index.ts';
import type { Actor, Context, Flow, Micros, NodeRef } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import type { CountedRequest } from './counting.ts';
import type { Decision, GateState } from './gate.ts';

export interface ReplicaState<S> {
  counts: Map<string, S>;
  epoch?: number;
  isLoading?: boolean;
  /** Whether it is probing the primary, which a gateway could not reach. */
  isProbing?: boolean;
  /** The lead of the primary's time over this node's own. The counts refer to the primary's time. */
  lead?: Micros;
  /** The time of the latest replicated admission. */
  replicatedAt?: Micros;
}

interface Stamp {
  readonly epoch: number;
  readonly now: Micros;
}

interface ReplicaProtocol<S> {
  admit(request: CountedRequest): Decision;
  replicate(admission: CountedRequest & Stamp): void;
  /** Returns the epoch. */
  ping(request: Record<never, never>): number;
  snapshot(request: Record<never, never>): Stamp & { readonly counts: readonly (readonly [string, S])[] };
}

/** The operations of one node on its own counts. */
export interface Counter<T> {
  time(state: T, ctx: Context<T>): Micros;
  admit(state: T, request: CountedRequest, now: Micros): Decision;
}

const SNAPSHOT_TIMEOUT = ms(500);
const PROBE_INTERVAL = ms(500);

type Peer = NodeRef<ReplicaProtocol<unknown>>;

const primaryIn = (nodes: readonly NodeRef[], epoch: number): Peer => nodes[epoch % nodes.length] as Peer;

/** Returns the epoch of the first of `peers` that responds within the failover time. */
function* probe<T>(peers: readonly Peer[], failover: Micros, ctx: Context<T>): Flow<number | undefined> {
  const deadline = ctx.clock.monotonic + failover;
  while (ctx.clock.monotonic < deadline) {
    const next = Math.min(deadline, ctx.clock.monotonic + PROBE_INTERVAL);
    const timeout = next - ctx.clock.monotonic;
    const epoch = yield* attempt(ctx.any(peers.map((peer) => ctx.call(peer, 'ping', {}, { timeout }))));
    if (epoch !== undefined) return epoch;
    yield* ctx.sleep(Math.max(0, next - ctx.clock.monotonic));
  }
  return undefined;
}

interface Takeover {
  readonly nodes: readonly NodeRef[];
  readonly failover: Micros;
  readonly known: number;
  readonly wanted: number;
}

/** Starts the epoch `wanted`, unless the primary of `known` or one of the nodes between them responds. */
function* takeOver<T extends ReplicaState<unknown>>(
  { nodes, failover, known, wanted }: Takeover,
  ctx: Context<T>,
): Flow {
  const ahead = Array.from({ length: (wanted - known) % nodes.length }, (_, i) => primaryIn(nodes, known + i));
  const heard = yield* probe(ahead, failover, ctx);
  if (heard === undefined) {
    ctx.count('takeovers');
    ctx.note(`takes over the counters, because ${primaryIn(nodes, known).id} was silent for ${durationText(failover)}`);
  }
  ctx.update((state) => {
    state.epoch = Math.max(state.epoch ?? 0, heard ?? wanted);
    state.isProbing = false;
  });
}

/** Returns the handlers of one of `nodes`. */
export function replicaHandlers<S, T extends ReplicaState<S>>(
  nodes: readonly NodeRef[],
  counter: Counter<T>,
  failover: Micros,
): Required<Pick<Actor<T, ReplicaProtocol<S>>, 'start' | 'on'>> {
  const peersOf = ({ self }: Context<T>): readonly NodeRef<ReplicaProtocol<S>>[] =>
    nodes.filter(({ id }) => id !== self.id) as NodeRef<ReplicaProtocol<S>>[];

  function stampOf(state: T, ctx: Context<T>): Stamp {
    if (state.isLoading === true) throw reject('not-ready', `${ctx.self.id} is loading its counts`);
    return { epoch: state.epoch ?? 0, now: counter.time(state, ctx) + (state.lead ?? 0) };
  }

  /** Returns false if the stamp is that of a former primary. */
  function follow(state: T, { epoch, now }: Stamp, ctx: Context<T>): boolean {
    if (epoch < (state.epoch ?? 0)) return false;
    state.epoch = epoch;
    state.lead = Math.max(state.lead ?? 0, now - counter.time(state, ctx));
    state.replicatedAt = Math.max(state.replicatedAt ?? 0, now);
    return true;
  }

  function* load(ctx: Context<T>): Flow {
    for (const peer of peersOf(ctx)) {
      const snapshot = yield* attempt(ctx.call(peer, 'snapshot', {}, { timeout: SNAPSHOT_TIMEOUT }));
      if (snapshot === undefined || !ctx.update((state) => follow(state, snapshot, ctx))) continue;
      ctx.update((state) => void (state.counts = new Map(copyOf(snapshot.counts))));
      break;
    }
    ctx.update((state) => void (state.isLoading = false));
  }

  return {
    start(state, ctx) {
      if (state.isLoading === true) ctx.spawn(load(ctx));
    },
    on: {
      admit(state, request, ctx) {
        const { epoch = 0 } = request;
        const { epoch: known, now } = stampOf(state, ctx);
        if (epoch < known) throw reject('not-primary', `${ctx.self.id} knows of a later failover`, known);
        if (primaryIn(nodes, known).id !== ctx.self.id) {
          if (state.isProbing !== true) ctx.spawn(takeOver({ nodes, failover, known, wanted: epoch }, ctx));
          state.isProbing = true;
          throw reject('not-ready', `${ctx.self.id} is a replica`);
        }
        state.epoch = epoch;
        const decision = counter.admit(state, request, now);
        if (decision.admitted) for (const peer of peersOf(ctx)) ctx.send(peer, 'replicate', { ...request, epoch, now });
        return decision;
      },
      replicate(state, admission, ctx) {
        if (follow(state, admission, ctx)) counter.admit(state, admission, state.replicatedAt as Micros);
      },
      ping: (state) => state.epoch ?? 0,
      snapshot: (state, _request, ctx) => ({ ...stampOf(state, ctx), counts: copyOf([...state.counts]) }),
    },
  };
}

export interface FailoverState extends GateState {
  /** The latest epoch in which a store has responded. */
  epoch?: number;
}

/** Calls the primary of each epoch in turn, until one responds or as many have failed as there are `nodes`. */
export function* callPrimary(
  nodes: number,
  call: (epoch: number) => Flow<Decision>,
  ctx: Context<FailoverState>,
): Flow<Decision> {
  let epoch = ctx.state.epoch ?? 0;
  for (let failures = 0; ;) {
    try {
      const decision = yield* call(epoch);
      if (epoch > (ctx.state.epoch ?? 0)) ctx.update((state) => void (state.epoch = epoch));
      return decision;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.code === 'not-primary') epoch = error.detail as number;
      else if (++failures < nodes) epoch++;
      else throw error;
    }
  }
}

/**
 * A distributed lock service replicated with Raft. Locks are values in the group's key-value store, so they survive the
 * loss of any minority of servers. A held lock is granted to another client only after it is released or its lease has
 * expired by the leader's clock.
 *
 * Clocks need not be synchronised. A leader regrants a lock after it has observed the same grant for a full term on its
 * own monotonic clock, as in Kubernetes' leader election. A new leader has observed nothing yet, so it waits a full
 * term. Holders measure the lease from before their request. As with any lease, a holder that pauses between checking
 * its clock and writing may write too late. Only the protected resource can reject it, using the fencing token, which
 * increases with each grant (Burrows, OSDI 2006, §2.4).
 */
import { checkOptions, defineModel, parsePeriod, reject, byName } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { clockOf } from '../base/clock-option.ts';
import { raftServer } from '../raft/raft.ts';
import type { RaftProtocol } from '../raft/raft-protocol.ts';
import type { RaftState } from '../raft/raft-state.ts';
import { RAFT_OPTIONS, type RaftOptions } from '../raft/settings.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { otherLeader } from '../replication/leadership.ts';
import { leaderForwarder, type Forwardable } from '../replication/forwarding.ts';
import type { LeaseGrant } from './lease-service.ts';

export interface LockProtocol {
  /**
   * Acquires the lock. Rejects with `held` while another client holds it. If the holder requests it again, it gets a
   * new grant with a new token.
   */
  lock(request: LockRequest & Forwardable): LeaseGrant;
  /** Releases the lock. Rejects with `expired` if the lock has been granted again in the meantime. */
  unlock(request: LockRequest & Forwardable & { readonly token: number }): void;
}

export interface LockRequest {
  /** The name of the resource to lock. */
  readonly resource: string;
  readonly holder: string;
}

export interface LockServerProtocol extends RaftProtocol, LockProtocol {}

export interface LockServerOptions extends Omit<RaftOptions, 'nodes'> {
  /** All servers of the Raft group, without duplicates. */
  readonly nodes: readonly NodeRef<LockServerProtocol>[];
  /**
   * The duration of a lease.
   * @defaultValue `'1s'`
   */
  readonly term?: Duration;
  /**
   * The clock by which the leader measures leases. etcd uses the monotonic clock. With `wall`, a forward jump ends a
   * lease while its holder still trusts it.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
}

const LOCK_SERVER_OPTIONS: OptionFields<LockServerOptions> = { ...RAFT_OPTIONS, term: true, clock: true };

/** The value that the store holds for a resource. `holder` is `''` if the lock is free. */
export interface Lock {
  readonly token: number;
  readonly holder: string;
}

export interface LockServerState extends RaftState {
  /** For each resource, the grant that this server has observed as leader, and since when on its `clock`. */
  seen?: Record<string, { readonly grant: string; readonly since: Micros }>;
}

type LockContext = Context<LockServerState>;
type OwnFlow<M extends 'read' | 'update'> = (
  payload: Parameters<RaftProtocol[M]>[0],
  ctx: LockContext,
) => Flow<ReturnType<RaftProtocol[M]>>;

const FREE: Lock = { token: 0, holder: '' };
const textOf = ({ token, holder }: Lock): string => `${token} ${holder}`;

function lockIn(value: unknown): Lock {
  if (typeof value !== 'string') return FREE;
  const space = value.indexOf(' ');
  return { token: Number(value.slice(0, space)), holder: value.slice(space + 1) };
}

/**
 * Creates one server of a Raft-replicated lock service that grants leases, each with a fencing token. Use the same
 * actor for all nodes.
 * @throws ConfigError if an option is invalid.
 */
export function lockServer(options: LockServerOptions): Actor<LockServerState, LockServerProtocol> {
  checkOptions(options, LOCK_SERVER_OPTIONS, 'lockServer');
  const { term: length, clock: _clock, ...group } = options;
  const term = parsePeriod(length ?? '1s', 'lockServer.term');
  const clock = clockOf(options, 'monotonic', 'lockServer');
  const server = raftServer(group as RaftOptions, true) as unknown as Actor<LockServerState, LockServerProtocol>;
  const { read, update } = server.flows as unknown as { read: OwnFlow<'read'>; update: OwnFlow<'update'> };
  const byLeader = leaderForwarder<LockServerState>(options.nodes as readonly NodeRef[], term, otherLeader);

  /** Replaces the lock with a compare-and-set. Returns false if another request changed it first. */
  function* replace(resource: string, from: Lock, to: Lock, ctx: LockContext): Flow<boolean> {
    const before = from.token === 0 ? null : textOf(from);
    const operation = newIdempotencyKey(ctx);
    const change = { f: 'cas', key: resource, from: before, to: textOf(to), session: '', seq: 0, operation } as const;
    const { applied } = yield* update(change, ctx);
    return applied;
  }

  function* grant({ resource, holder }: LockRequest, ctx: LockContext): Flow<LeaseGrant> {
    const { value } = yield* read({ key: resource }, ctx);
    const held = lockIn(value);
    if (held.holder !== '' && held.holder !== holder && !isOver(resource, textOf(held), term, ctx.clock[clock], ctx))
      throw reject('held', `${held.holder} holds ${resource}`);
    const next = { token: held.token + 1, holder };
    if (!(yield* replace(resource, held, next, ctx))) throw reject('held', `another client was granted ${resource}`);
    isOver(resource, textOf(next), term, ctx.clock[clock], ctx);
    if (held.holder !== '' && held.holder !== holder)
      ctx.narrator?.say(`takes ${resource} from ${held.holder}, whose lease has expired`);
    ctx.note(`grants ${resource} to ${holder}, token ${next.token}`);
    ctx.count('granted');
    return { token: next.token, term };
  }

  function* release({ resource, holder, token }: LockRequest & Pick<Lock, 'token'>, ctx: LockContext): Flow {
    const { value } = yield* read({ key: resource }, ctx);
    const held = lockIn(value);
    const isTheirs = held.holder === holder && held.token === token;
    if (!isTheirs || !(yield* replace(resource, held, { token, holder: '' }, ctx)))
      throw reject('expired', `${holder} does not hold ${resource} any more`);
    ctx.narrator?.say(`releases the lock of ${holder} on ${resource}`);
  }

  return defineModel<LockServerState, LockServerProtocol>({
    ...server,
    vocabulary: {
      ...server.vocabulary,
      messages: {
        ...server.vocabulary?.messages,
        lock: 'lock request[ for {resource}]',
        unlock: 'release[ of {resource}]',
      },
    },
    flows: {
      ...server.flows,
      lock: (request, ctx) => byLeader('lock', { ...request, passOn: true }, ctx, (own) => grant(own, ctx)),
      unlock: (request, ctx) => byLeader('unlock', { ...request, passOn: true }, ctx, (own) => release(own, ctx)),
    },
  });
}

/** Returns whether this server has observed the grant unchanged for a full term. */
function isOver(resource: string, grant: string, term: Micros, now: Micros, ctx: LockContext): boolean {
  const known = ctx.state.seen?.[resource];
  if (known?.grant === grant) return now - known.since >= term;
  ctx.update((state) => {
    (state.seen ??= byName())[resource] = { grant, since: now };
  });
  return false;
}

/**
 * A planned switchover to chosen nodes, as in `patronictl switchover`. It loses no acknowledged update, even with
 * asynchronous replication. The operator takes one step after each status poll:
 *
 * 1. It waits until a target has applied everything that the primary had when the switchover was requested.
 * 2. It pauses the primary's writes until the target has the whole log, which takes about the replication lag. The pause
 *    expires unless it is renewed, so the primary resumes if the operator or the target fails.
 * 3. It fences the group and promotes the freshest node. The target wins a tie. If a write has slipped in, the old
 *    primary is the freshest node, and the switchover starts again.
 *
 * If no primary has served for 500 ms, only step 3 is taken. That is a manual failover, which can lose updates like any other.
 */
import { ms, reject, s, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { attempt } from '../base/attempt.ts';
import type { ReplicaStatus, ReplicationProtocol } from './replica-protocol.ts';

export interface SwitchoverRequest {
  /** The ids of the nodes that may become the primary. */
  readonly to: readonly string[];
  /**
   * The time after which the switchover is abandoned, in µs.
   * @defaultValue 60 s.
   */
  readonly maxWait?: Micros;
}

/** A switchover in progress. */
export interface Switchover {
  readonly to: readonly string[];
  /** The end of the primary's log at the first poll. Absent before that poll. */
  backlog?: ReplicaStatus['last'];
}

interface SwitchoverState {
  primary: string;
  servedAt: Micros;
  switchover?: Switchover;
}

type Nodes = readonly NodeRef<ReplicationProtocol>[];

const POLLED = 'polled';
const OUTAGE = ms(500);

/** Starts a switchover and waits until a poll finds one of its targets serving. */
export function* requestSwitchover<S extends SwitchoverState>(
  { to, maxWait = s(60) }: SwitchoverRequest,
  nodes: Nodes,
  ctx: Context<S>,
): Flow<{ readonly primary: string }> {
  const ids = nodes.map(({ id }) => id);
  if (to.length === 0 || !to.every((id) => ids.includes(id)))
    throw reject('unknown-node', `expected one or more of ${ids.join(', ')}, but got [${to.join(', ')}]`);
  if (ctx.state.switchover !== undefined) throw reject('switchover-in-progress');
  const deadline = ctx.clock.monotonic + maxWait;
  ctx.update((state) => void (state.switchover = { to: [...to] }));
  try {
    while (!to.includes(ctx.state.primary)) {
      const left = deadline - ctx.clock.monotonic;
      // The outcome is indefinite, because a promotion may be under way.
      if (left <= 0) throw reject('not-caught-up', `${to.join(', ')} did not catch up in time`, undefined, false);
      yield* signalWithin(POLLED, left, ctx);
    }
    return { primary: ctx.state.primary };
  } finally {
    ctx.update((state) => void delete state.switchover);
  }
}

/**
 * Takes the next step of the switchover. Returns the target if it is ready to be promoted. `eligible` holds the statuses
 * of the nodes that may be promoted.
 */
export function* advanceSwitchover<S extends SwitchoverState>(
  eligible: readonly ReplicaStatus[],
  { nodes, every, timeout }: { readonly nodes: Nodes; readonly every: Micros; readonly timeout: Micros },
  ctx: Context<S>,
): Flow<string | undefined> {
  ctx.signal(POLLED);
  const { switchover } = ctx.state;
  const primary = eligible.find(({ id }) => id === ctx.state.primary);
  if (switchover === undefined) return undefined;
  const targets = eligible.filter(({ id }) => switchover.to.includes(id));
  if (primary === undefined) return ctx.clock.monotonic - ctx.state.servedAt >= OUTAGE ? targets[0]?.id : undefined;
  if (targets.includes(primary)) return undefined;
  const backlog = switchover.backlog?.term === primary.last.term ? switchover.backlog : { ...primary.last };
  ctx.update((state) => void ((state.switchover as Switchover).backlog = backlog));
  const reaching = (end: ReplicaStatus['last']): ReplicaStatus | undefined =>
    targets.find(({ last, applied = last.index }) => last.term === end.term && applied >= end.index);
  if (reaching(backlog) === undefined) return undefined;
  const ready = primary.isPaused === true ? reaching(primary.last) : undefined;
  if (ready !== undefined) return ready.id;
  const node = nodes.find(({ id }) => id === primary.id) as NodeRef<ReplicationProtocol>;
  yield* attempt(ctx.call(node, 'pauseWrites', { term: primary.term, for: 2 * every + 5 * timeout }, { timeout }));
  return undefined;
}

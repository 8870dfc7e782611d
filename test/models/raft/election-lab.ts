/** Simulates one election, from timers that all start together until the first leader, as measured in the papers. */
import {
  constant,
  ms,
  RandomStream,
  runUntil,
  World,
  type Actor,
  type Micros,
  type NodeRef,
} from '../../../sim/internal.ts';
import { limitsFrom } from '../../../sim/kernel/limits.ts';
import { crash } from '../../../sim/world/nodes/lifecycle.ts';
import { raft, type RaftProtocol, type RaftState } from '../../../models/index.ts';
import { freshState } from '../../../models/raft/raft-state.ts';
import { raftSettings } from '../../../models/raft/settings.ts';
import { writeEntry } from '../../../models/raft/storage.ts';

export interface Election {
  /** The number of servers in the group. `up` of them are running. */
  readonly n: number;
  readonly up: number;
  /**
   * The number of running servers whose log is recent enough to win.
   * @defaultValue All.
   */
  readonly eligible?: number;
  /** Election timeouts are uniform in [timeout, timeout + spread). */
  readonly timeout: Micros;
  readonly spread: Micros;
  /** The one-way latency of requests. */
  readonly latency: Micros;
  /**
   * The additional latency of responses.
   * @defaultValue `0`
   */
  readonly replyDelay?: Micros;
  readonly seed: string;
  /** The time at which the simulation stops. */
  readonly until: Micros;
}

export interface Elected {
  /** The time at which a leader was elected, or undefined if none was elected in time. */
  readonly at: Micros | undefined;
  readonly term: number;
}

/** Runs an election in plain Raft, without pre-vote or leader stickiness, on disks with no latency. */
export function elect({
  n,
  up,
  eligible = up,
  timeout,
  spread,
  latency,
  replyDelay = 0,
  seed,
  until,
}: Election): Elected {
  const world = new World({ seed });
  world.links({ latency: constant(latency) });
  const nodes = world.refs<RaftProtocol>('n', n);
  const options = {
    nodes,
    electionTimeout: timeout,
    electionSpread: spread,
    heartbeat: Math.max(1, Math.floor(timeout / 2)),
    preVote: false,
    checkQuorum: false,
  };
  const server = raft(options);
  let elected: Elected = { at: undefined, term: 0 };
  const watched: Actor<RaftState, RaftProtocol> = {
    ...server,
    init(ctx) {
      const state = freshState(raftSettings(options));
      if (ctx.self.index < eligible)
        writeEntry(state, { index: 1, term: 0, before: 0, content: { kind: 'none' } }, ctx);
      return state;
    },
    on: {
      ...server.on,
      vote(_state, message, ctx) {
        ctx.spawn(
          (function* () {
            if (replyDelay > 0) yield* ctx.sleep(replyDelay);
            ctx.update((now) => {
              server.on?.vote?.(now, message, ctx);
              if (now.role === 'leader' && elected.at === undefined) elected = { at: world.now, term: now.term };
            });
          })(),
        );
      },
    },
  };
  for (const node of nodes) world.node(node, { actor: watched, disk: { fsync: constant(0) } });
  world.start();
  for (const node of nodes.slice(up)) crash(world, world.named((node as NodeRef).id));
  while (elected.at === undefined && world.now < until)
    runUntil(world.queue, Math.min(until, world.now + ms(50)), limitsFrom(), () => world.dispatch());
  return elected;
}

/**
 * Returns the time without a leader in microseconds, for a crash at a random point in a heartbeat interval of half a
 * timeout.
 */
export function downtime(election: Election): number {
  const { at } = elect(election);
  const since = new RandomStream(election.seed, 'crash').int(Math.max(1, Math.floor(election.timeout / 2)));
  return (at ?? election.until) - since;
}

/**
 * Returns the probability of a split vote (Ongaro's dissertation, chapter 9). `l` is the latency as a fraction of the
 * timeout range.
 */
export function splitVote(n: number, s: number, l: number): number {
  const c = s - Math.floor(n / 2) + 1;
  let probability = l ** s;
  for (let k = c - 1; k <= s - 1; k++) probability += choose(s, k) * l ** k * (1 - l) ** (s - k);
  return probability;
}

function choose(n: number, k: number): number {
  let ways = 1;
  for (let i = 1; i <= k; i++) ways = (ways * (n - k + i)) / i;
  return ways;
}

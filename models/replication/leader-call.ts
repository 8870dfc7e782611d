/**
 * Leader discovery for clients. A client tries the last known leader, follows the hints in rejections, and retries
 * (Raft, §8). A rejection names the leader in the `primary` field of its detail.
 *
 * After a server fails to respond, the client asks the other servers to forward its requests to the leader, for a
 * period of `maxWait` (forwarding.ts).
 */
import {
  CallError,
  ConfigError,
  ms,
  parseDuration,
  parsePeriod,
  reject,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type Op,
  type OptionFields,
} from '../../sim/internal.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import type { Forwardable } from './forwarding.ts';

export interface LeaderCallOptions<P> {
  /** The nodes that may be the leader, without duplicates. */
  readonly nodes: readonly NodeRef<P>[];
  /**
   * The timeout for each attempt. It must be positive.
   * @defaultValue `'400ms'`
   */
  readonly timeout?: Duration;
  /**
   * The maximum total time for all attempts.
   * @defaultValue `'2s'`
   */
  readonly maxWait?: Duration;
  /**
   * The delay before the next attempt. It must be positive.
   * @defaultValue `'20ms'`
   */
  readonly pause?: Duration;
}

export const LEADER_CALL_OPTIONS: OptionFields<LeaderCallOptions<never>> = {
  nodes: 'a list of nodes',
  timeout: true,
  maxWait: true,
  pause: true,
};

export interface LeaderCallSettings<P> {
  readonly nodes: readonly NodeRef<P>[];
  readonly attempt: Micros;
  readonly maxWait: Micros;
  readonly pause: Micros;
}

/**
 * Validates the options and applies the defaults.
 * @throws ConfigError if an option is invalid.
 */
export function leaderCallSettings<P>(options: LeaderCallOptions<P>, where: string): LeaderCallSettings<P> {
  const { nodes } = options;
  if (nodes.length === 0) throw new ConfigError(`${where}.nodes`, nodes, 'at least one node');
  checkDistinctNodes(nodes, `${where}.nodes`);
  return {
    nodes,
    attempt: parsePeriod(options.timeout ?? ms(400), `${where}.timeout`),
    maxWait: parseDuration(options.maxWait ?? '2s', `${where}.maxWait`),
    pause: parsePeriod(options.pause ?? ms(20), `${where}.pause`),
  };
}

/** The client's state for leader discovery. */
export interface LeaderTarget {
  /** The index of the node that the client believes to be the leader. */
  target: number;
  /** The time on the client's monotonic clock until which it asks for its requests to be forwarded. */
  passOnUntil?: Micros;
}

/**
 * The number of attempts on an overloaded server before the client tries another. The overloaded server may well be the
 * leader.
 */
const ASKED_WHILE_BUSY = 5;

const isBusy = ({ kind, code }: CallError): boolean => kind === 'overloaded' || code === 'unavailable';
const isSilent = ({ kind }: CallError): boolean => kind === 'timeout' || kind === 'reset';

/**
 * Finds and calls the current leader, with retries. It stops early on an error for which `isFinal` returns true. Fails
 * with CallError, which is definite only if every attempt failed definitely.
 */
export function* callLeader<P, T, S extends LeaderTarget>(
  { nodes, pause, maxWait, attempt: longest }: LeaderCallSettings<P>,
  ctx: Context<S>,
  call: (node: NodeRef<P>, deadline: Micros, passing: Forwardable) => Op<T>,
  isFinal: (error: CallError) => boolean = () => false,
): Flow<{ readonly reply: T; readonly by: NodeRef }> {
  const end = ctx.clock.monotonic + maxWait;
  let asked: Set<number> | undefined;
  let definite = true;
  let busy = 0;
  for (;;) {
    const { target, passOnUntil = 0 } = ctx.state;
    const node = nodes[target % nodes.length] as NodeRef<P>;
    const now = ctx.clock.monotonic;
    const left = end - now;
    if (left <= 0) throw reject('no-leader', 'no leader responded in time', undefined, definite);
    try {
      const reply: T = yield* call(node, Math.min(longest, left), now < passOnUntil ? { passOn: true } : {});
      return { reply, by: node as NodeRef };
    } catch (error) {
      if (!(error instanceof CallError) || isFinal(error)) throw error;
      definite &&= error.definite;
      busy = isBusy(error) ? busy + 1 : 0;
      if (busy > 0 && busy < ASKED_WHILE_BUSY) {
        yield* ctx.sleep(pause);
        continue;
      }
      busy = 0;
      asked ??= new Set();
      asked.add(nodes.indexOf(node));
      const named = nodes.findIndex(({ id }) => id === leaderIn(error.detail));
      // A server with a stopped clock keeps naming a former leader, so try every node once before trying any twice.
      const known = named >= 0 && !asked.has(named);
      if (asked.size === nodes.length) asked.clear();
      const next = known ? named : firstNotIn(asked, nodes.indexOf(node) + 1, nodes.length);
      ctx.update((state) => {
        state.target = next;
        if (isSilent(error)) state.passOnUntil = ctx.clock.monotonic + maxWait;
      });
      if (!known) yield* ctx.sleep(pause);
    }
  }
}

/** Returns the first index from `from` onwards, wrapping around, that is not in `taken`. At least one must be free. */
function firstNotIn(taken: ReadonlySet<number>, from: number, length: number): number {
  let place = from % length;
  while (taken.has(place)) place = (place + 1) % length;
  return place;
}

const leaderIn = (detail: unknown): string | undefined =>
  typeof detail === 'object' && detail !== null && 'primary' in detail ? String(detail.primary) : undefined;

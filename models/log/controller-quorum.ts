/**
 * A controller that runs on the brokers, as in KRaft's combined mode. One node stands for the whole quorum: it fences no
 * broker without a majority of the voters, and a broker can only reach it if it reaches such a majority.
 */
import { s, type Context, type Flow } from '../../sim/index.ts';
import { succeeds } from '../base/attempt.ts';
import type { Brokers } from './partition-leaders.ts';

const TIMEOUT = s(1);

/** Returns whether a majority of the voters responds. Without voters, the controller is a machine of its own. */
export function* reachesQuorum(voters: Brokers, ctx: Pick<Context, 'self' | 'call' | 'quorum'>): Flow<boolean> {
  const others = voters.filter(({ id }) => id !== ctx.self.id);
  if (others.length === 0) return true;
  const needed = Math.floor(voters.length / 2) + 1 - (voters.length - others.length);
  const pings = others.map((voter) => ctx.call(voter, 'ping', undefined, { timeout: TIMEOUT }));
  return yield* succeeds(ctx.quorum(needed, pings));
}

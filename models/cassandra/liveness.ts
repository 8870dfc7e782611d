import { isReachable } from '../dynamo/reachability.ts';
import type { CassandraContext } from './cassandra-state.ts';

/** Returns whether a node is considered up: it responded to the last call, or the suspicion of it has expired. */
export const isLive = (node: string, ctx: CassandraContext): boolean =>
  node === ctx.self.id || isReachable(node, ctx.state, ctx.clock.monotonic);

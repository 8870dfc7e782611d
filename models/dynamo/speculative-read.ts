/**
 * Reads that ask only as many replicas as they need, nearest first. Another replica is asked if one fails or is slow
 * (Cassandra's rapid read protection, or speculative retry).
 */
import { ms, type Flow, type Micros } from '../../sim/index.ts';
import { latencyQuantile, noteLatency } from '../resilience/latency-quantile.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import type { DynamoContext } from './dynamo-state.ts';
import { gather, type Answer } from './gather.ts';
import { nearestFirst } from './reachability.ts';

/** A requirement that `needed` of `nodes` respond. */
export interface QuorumRequirement {
  readonly nodes: readonly string[];
  readonly needed: number;
}

/** Returns whether responses from the nodes in `answered` meet every requirement. */
export const isMet = (shares: readonly QuorumRequirement[], answered: readonly string[]): boolean =>
  shares.every(({ nodes, needed }) => nodes.filter((node) => answered.includes(node)).length >= needed);

/** The delay until a node has measured a read. */
const INITIAL_DELAY = ms(50);
const MIN_DELAY = ms(1);

function delayOf({ speculativeRetry, maxWait }: DynamoSettings, { state }: DynamoContext): Micros {
  if (speculativeRetry !== 'p99') return speculativeRetry ?? Infinity;
  const measured = state.readLatencies && latencyQuantile(state.readLatencies, 0.99, 1);
  return Math.min(Math.max(measured ?? INITIAL_DELAY, MIN_DELAY), Math.ceil(maxWait / 2));
}

/** Like `gather`, for the replicas of a read. */
export function* gatherSpeculatively<T>(
  shares: readonly QuorumRequirement[],
  fetch: (node: string) => Flow<T>,
  settings: DynamoSettings,
  ctx: DynamoContext,
  settled?: (answers: readonly Answer<T>[]) => Flow,
): Flow<readonly Answer<T>[]> {
  // Only the responses that the read waited for are measured, so that one slow replica does not raise the delay.
  let slowest = 0;
  function* timed(node: string): Flow<T> {
    const began = ctx.clock.monotonic;
    const reply = yield* fetch(node);
    slowest = Math.max(slowest, ctx.clock.monotonic - began);
    return reply;
  }
  const after = delayOf(settings, ctx);
  const asks = shares.flatMap(({ nodes, needed }) =>
    nearestFirst(ctx.random.shuffle(nodes), settings, ctx).map((node, i) => ({
      node,
      flow: timed(node),
      after: i < needed ? 0 : after * (i - needed + 1),
    })),
  );
  const answers = yield* gather(asks, (nodes) => isMet(shares, nodes), settings.maxWait, ctx, settled);
  if (settings.speculativeRetry === 'p99')
    ctx.update((state) => noteLatency((state.readLatencies ??= { counts: [], total: 0 }), slowest));
  return answers;
}

/** Finds the calls that a request may make. Each shard has its own call, so testing every call would be slow. */
import type { ServiceRequest } from '../base/service-protocol.ts';
import type { shardIndex } from '../hashing/shard-index.ts';
import type { CallFilter } from './call-filter.ts';

interface FilteredCall {
  readonly only?: CallFilter;
  readonly times?: number;
  readonly isRepeat: boolean;
  readonly suffix: string;
}

/** The calls that choose their shard by the same rule, and for the same derived key. */
interface ShardedCalls {
  readonly shardOf: (key: string) => number;
  readonly suffix: string;
  readonly byShard: number[][];
}

/** Returns the indices of the calls in ascending order, except those to shards that do not hold the request's key. */
export type CallCandidates = (request: ServiceRequest) => readonly number[];

export function callCandidates(calls: readonly FilteredCall[], indexOf: typeof shardIndex): CallCandidates {
  const always: number[] = [];
  const groups = new Map<string, ShardedCalls>();
  for (const [i, { only, times = 1, isRepeat, suffix }] of calls.entries()) {
    // The first of several repeats decides whether they are made, whichever shard holds its key.
    if (only?.shard === undefined || (times > 1 && !isRepeat)) {
      always.push(i);
      continue;
    }
    const { nth, of, by } = only.shard;
    const create = (): ShardedCalls => ({ shardOf: indexOf(of, by), suffix, byShard: [] });
    (groups.getOrInsertComputed(JSON.stringify([of, by, suffix]), create).byShard[nth] ??= []).push(i);
  }
  if (groups.size === 0) return () => always;
  return ({ key }) => {
    const found = [...always];
    for (const { shardOf, suffix, byShard } of groups.values())
      found.push(...(byShard[shardOf(key === undefined ? '' : key + suffix)] ?? []));
    return found.sort((a, b) => a - b);
  };
}

/**
 * Consistency levels, which specify for each request how many replicas must respond.
 *
 * ONE, TWO and THREE need that many replicas, and ALL needs every replica. QUORUM needs ⌊N/2⌋ + 1 of all N replicas, in
 * any data centre. LOCAL_ONE and LOCAL_QUORUM need one or ⌊n/2⌋ + 1 of the n replicas in the coordinator's data centre.
 * EACH_QUORUM needs a quorum in every data centre. ANY, for writes only, needs one replica or a stored hint; a hint
 * cannot be read until it has been handed off.
 *
 * A read sees the last write if their sets of replicas must overlap: QUORUM with QUORUM, ONE with ALL, LOCAL_QUORUM
 * with LOCAL_QUORUM in the same data centre, or EACH_QUORUM with LOCAL_QUORUM in any. SERIAL and LOCAL_SERIAL
 * (lightweight transactions) are not modelled.
 */
import type { QuorumRequirement } from '../dynamo/speculative-read.ts';

export { isMet, type QuorumRequirement } from '../dynamo/speculative-read.ts';

export const READ_LEVELS = [
  'ONE',
  'TWO',
  'THREE',
  'QUORUM',
  'LOCAL_ONE',
  'LOCAL_QUORUM',
  'EACH_QUORUM',
  'ALL',
] as const;
export const WRITE_LEVELS = [...READ_LEVELS, 'ANY'] as const;

/** A Cassandra consistency level, such as ONE, QUORUM or ALL. */
export type ConsistencyLevel = (typeof WRITE_LEVELS)[number];

const majority = (nodes: readonly string[]): QuorumRequirement => ({ nodes, needed: Math.floor(nodes.length / 2) + 1 });

/**
 * Returns the requirements of a consistency level, all of which must be met. `replicas` lists all replicas of the row,
 * and `local` is the coordinator's data centre.
 */
export function required(
  level: ConsistencyLevel | number,
  replicas: readonly string[],
  datacentreOf: (node: string) => string,
  local: string,
): readonly QuorumRequirement[] {
  if (typeof level === 'number') return [{ nodes: replicas, needed: level }];
  const within = (datacentre: string): readonly string[] =>
    replicas.filter((node) => datacentreOf(node) === datacentre);
  switch (level) {
    case 'ANY':
      return [];
    case 'ONE':
      return [{ nodes: replicas, needed: 1 }];
    case 'TWO':
      return [{ nodes: replicas, needed: 2 }];
    case 'THREE':
      return [{ nodes: replicas, needed: 3 }];
    case 'LOCAL_ONE':
      return [{ nodes: within(local), needed: 1 }];
    case 'QUORUM':
      return [majority(replicas)];
    case 'LOCAL_QUORUM':
      return [majority(within(local))];
    case 'EACH_QUORUM':
      return [...new Set(replicas.map(datacentreOf))].map((datacentre) => majority(within(datacentre)));
    case 'ALL':
      return [{ nodes: replicas, needed: replicas.length }];
  }
}

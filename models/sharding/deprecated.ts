/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `moveShard`. */
  moveShard as moved,
} from './sharding.ts';
export {
  /** @deprecated Use `splitShard`. */
  splitShard as divided,
} from './sharding.ts';
export type {
  /** @deprecated Use `ShardPlacement`. */
  ShardPlacement as Placed,
} from './sharding.ts';

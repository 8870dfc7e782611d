/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `moveShard`. */
  moveShard as moved,
  /** @deprecated Use `splitShard`. */
  splitShard as divided,
  /** @deprecated Use `ShardPlacement`. */
  type ShardPlacement as Placed,
} from './sharding.ts';

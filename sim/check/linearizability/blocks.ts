import { partitionPoint } from '../../base/binary-search.ts';

/**
 * Orders blocks. A block is a contiguous part of a linearization, such as a write with all reads of its value, or a
 * lock from acquisition to release.
 *
 * Let l be the first completion and r the last invocation in a block. One of two blocks must come entirely before the
 * other, so A and B conflict if and only if l(A) < r(B) and l(B) < r(A). If no pair conflicts, the blocks have a total
 * order: along a shortest cycle of "must precede", l(i+1) ≥ r(i) > l(i-1), so l would increase for ever. See Gibbons
 * and Korach, "Testing shared memories", SIAM J. Comput. 26(4), 1997.
 */
export interface Block {
  readonly l: number;
  readonly r: number;
}

/** Returns two conflicting blocks, if there are any, in O(n log n). */
export function contradictingBlocks<B extends Block>(blocks: readonly B[]): readonly [B, B] | undefined {
  const forward = blocks.filter(({ l, r }) => l < r).sort((a, b) => a.l - b.l);
  for (let i = 1; i < forward.length; i++) {
    const a = forward[i - 1] as B;
    const b = forward[i] as B;
    if (b.l < a.r) return [a, b];
  }
  for (const block of blocks) {
    if (block.l < block.r) continue;
    const candidate = forward[partitionPoint(forward, ({ l }) => l < block.r) - 1];
    if (candidate !== undefined && block.l < candidate.r) return [candidate, block];
  }
  return undefined;
}

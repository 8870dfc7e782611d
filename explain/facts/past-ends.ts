import { countAtMost } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { Verdict } from '../../sim/check/core/verdict.ts';
import type { TraceData } from '../../sim/trace/trace.ts';

/**
 * Returns the rows whose causal past is that of a violation: the last row of each node whose state an invariant read. For
 * any other check, every node counts, because a missing message can be the cause.
 */
export function pastEnds(trace: TraceData, { check, kind }: Verdict, at: Micros): number[] {
  const read = new Set(
    trace.checkReads?.find((one) => one.check === check && kind === 'always')?.reads.map(({ node }) => node),
  );
  const last = new Map<number, number>();
  for (let row = countAtMost(trace.at, at); row > 0; row--) {
    const node = trace.node[row - 1] as number;
    if (node >= 0 && !last.has(node) && (read.size === 0 || read.has(trace.nodes[node] as string))) last.set(node, row);
  }
  return [...last.values()];
}

/**
 * Infers the write order that a set of reads implies, repeating until a fixed point is reached.
 *
 * If a read returns the value of w2, and another write w1 of the same key precedes the read, then w1 precedes w2.
 * Otherwise the read would have returned w1's value or a later one. If a single global order is required, every write
 * after w2 also follows the read. A cycle, or a write before a read of the initial value, violates the model.
 *
 * For the reads of a single session, the absence of a cycle is also sufficient: see CyclicHB and WriteHBInitRead in
 * Bouajjani, Enea, Guerraoui and Hamza, "On verifying causal consistency", POPL 2017. Wei et al., "Verifying PRAM
 * consistency over read/write traces of data replicas", TPDS 2016, make the same argument for the session order. For
 * all reads together it is only necessary (Zennou et al., "Gradual consistency checking", CAV 2019).
 */
import type { KeyWrites } from './key-writes.ts';
import type { OrderEdge, PartialOrder } from './partial-order.ts';
import { INITIAL_WRITER } from './reads-from.ts';
import type { SessionStep } from './session-steps.ts';

/** A proof that no valid order exists. */
export interface Contradiction {
  /**
   * `circle`: the edges form a cycle. `initial`: `read` returned the initial value although `write` precedes it.
   * `overwritten`: `read` returned a value that the preceding `write` had overwritten.
   */
  readonly kind: 'circle' | 'initial' | 'overwritten';
  readonly read?: number;
  readonly write?: number;
  readonly edges: readonly OrderEdge[];
}

export interface Saturation {
  readonly writes: KeyWrites;
  readonly writer: Int32Array;
  /** The reads that the order must explain. */
  readonly reads: readonly number[];
  /** Whether all sessions share one total order. If so, a write follows every read of the value that it overwrites. */
  readonly total: boolean;
}

/**
 * Adds all implied edges to `order`. Returns a contradiction, or undefined if there is none, in which case `order` is
 * ready for queries.
 */
export function saturate(order: PartialOrder, saturation: Saturation): Contradiction | undefined {
  for (let round = 1; ; round++) {
    if (!order.settle()) return { kind: 'circle', edges: provenEdges(order, order.cycle(), saturation.writer) };
    let grown = false;
    for (const index of saturation.reads) {
      const read = order.steps[index] as SessionStep;
      const source = saturation.writer[index] as number;
      for (const write of saturation.writes.latestBefore(read, order)) {
        if (source === INITIAL_WRITER) return initialContradiction(order, index, write, saturation.writer);
        if (write === source || order.before(write, source)) continue;
        if (order.add({ from: write, to: source, reason: 'overwritten', because: index, round })) grown = true;
      }
      if (!saturation.total) continue;
      const reason = source === INITIAL_WRITER ? 'initial' : 'overwrites';
      for (const write of saturation.writes.firstAfter(read.key, source, order)) {
        if (write === index || order.before(index, write)) continue;
        if (order.add({ from: index, to: write, reason, because: index, round })) grown = true;
      }
    }
    if (!grown) return undefined;
  }
}

export function initialContradiction(
  order: PartialOrder,
  read: number,
  write: number,
  writer: Int32Array,
): Contradiction {
  return { kind: 'initial', read, write, edges: provenEdges(order, order.way(write, read) ?? [], writer) };
}

/** Returns the edges together with all edges from which they were inferred. */
export function provenEdges(order: PartialOrder, edges: readonly OrderEdge[], writer: Int32Array): OrderEdge[] {
  const proven = new Set<OrderEdge>(edges);
  for (const edge of proven) {
    if (edge.because === undefined) continue;
    const [from, to] =
      edge.reason === 'overwritten' ? [edge.from, edge.because] : [writer[edge.because] as number, edge.to];
    if (edge.reason === 'initial' || from === to) continue;
    for (const support of order.way(from, to, edge.round) ?? []) proven.add(support);
  }
  return [...proven];
}

/**
 * Checks causal consistency and PRAM, for histories in which every value that is read was written once.
 *
 * The causal order is the transitive closure of session order and reads-from (a write precedes the reads of its value).
 *
 * Causal (CC): no read returns a value that was overwritten in its causal past. Each read is checked separately.
 *
 * Causal+ (CCv): in addition, all replicas agree on one order of the writes (convergence; Lloyd et al., COPS, SOSP
 * 2011).
 *
 * Causal memory (CM): each session sees all writes in one order that extends the causal order (Ahamad et al., 1995).
 *
 * PRAM: each session sees all writes in one order that extends the session orders (Lipton and Sandberg, 1988).
 *
 * CM and causal+ are incomparable, and both are stronger than causal. CM is stronger than PRAM.
 *
 * The checker looks for the bad patterns of Bouajjani et al. (POPL 2017) in O(n × sessions × rounds): ThinAirRead,
 * CyclicCO, WriteCOInitRead and WriteCORead; CyclicCF for causal+; WriteHBInitRead and CyclicHB for CM and, over the
 * session order, for PRAM. With repeated values the problem is NP-complete, and the result is `undecided`. A
 * compare-and-set counts as a read and a write; only `sequential` and `linearizable` check its atomicity.
 */
import { KeyWrites } from './key-writes.ts';
import { PartialOrder } from './partial-order.ts';
import { INITIAL_WRITER } from './reads-from.ts';
import type { ReadsFrom } from './reads-from.ts';
import { initialContradiction, provenEdges, saturate } from './saturation.ts';
import type { Contradiction } from './saturation.ts';
import { NONE } from './session-steps.ts';
import type { Sessions, SessionStep } from './session-steps.ts';

/** The consistency models that `checkCausal` supports. */
export type CausalModel = 'causal' | 'causal+' | 'causal memory' | 'pram';

/** Returns a contradiction that violates the model, or undefined if the model holds. */
export function refuteCausal(sessions: Sessions, readsFrom: ReadsFrom, model: CausalModel): Contradiction | undefined {
  const writes = new KeyWrites(sessions, readsFrom);
  const { writer } = readsFrom;
  if (model !== 'pram') {
    const order = orderOf(sessions, readsFrom, () => true);
    if (!order.settle()) return { kind: 'circle', edges: provenEdges(order, order.cycle(), writer) };
    const contradiction = replacedRead(order, readsFrom, writes);
    if (contradiction !== undefined || model === 'causal') return contradiction;
    if (model === 'causal+') return conflictCircle(order, readsFrom, writes);
  }
  // Fast path: all reads together impose more constraints than one session's reads. If they are consistent, so is every
  // session.
  const all = sessions.steps.filter((step) => step.definite && writer[step.index] !== NONE).map((step) => step.index);
  const everything = orderOf(sessions, readsFrom, () => true);
  if (saturate(everything, { writes, writer, reads: all, total: false }) === undefined) return undefined;
  for (let client = 0; client < sessions.clients; client++) {
    const own = (step: SessionStep): boolean => step.client === client && step.definite;
    const order = orderOf(sessions, readsFrom, model === 'pram' ? own : () => true);
    const reads = sessions.steps.filter((step) => own(step) && writer[step.index] !== NONE).map((step) => step.index);
    const contradiction = saturate(order, { writes, writer, reads, total: false });
    if (contradiction !== undefined) return contradiction;
  }
  return undefined;
}

/** Builds the order that consists of the session orders and the reads-from edges of the steps that `counts` selects. */
export function orderOf(
  sessions: Sessions,
  { writer, happened }: ReadsFrom,
  counts: (step: SessionStep) => boolean,
): PartialOrder {
  const order = new PartialOrder(sessions.steps, sessions.chains);
  for (const step of sessions.steps) {
    const { index } = step;
    if (happened[index] === 0) continue;
    const previous = sessions.after[index] as number;
    if (previous !== NONE) order.add({ from: previous, to: index, reason: 'session', round: 0 });
    const source = writer[index] as number;
    if (source >= 0 && counts(step)) order.add({ from: source, to: index, reason: 'reads-from', round: 0 });
  }
  return order;
}

/** Finds a read of a value that was overwritten in its causal past (patterns WriteCOInitRead and WriteCORead). */
function replacedRead(order: PartialOrder, { writer }: ReadsFrom, writes: KeyWrites): Contradiction | undefined {
  for (const step of order.steps) {
    const source = writer[step.index] as number;
    if (source === NONE) continue;
    for (const write of writes.latestBefore(step, order)) {
      if (source === INITIAL_WRITER) return initialContradiction(order, step.index, write, writer);
      if (!order.before(source, write)) continue;
      const edges = [...(order.way(source, write) ?? []), ...(order.way(write, step.index) ?? [])];
      return { kind: 'overwritten', read: step.index, write, edges };
    }
  }
  return undefined;
}

/** Finds a cycle in the write order that the causal pasts of all reads imply (pattern CyclicCF). */
function conflictCircle(order: PartialOrder, { writer }: ReadsFrom, writes: KeyWrites): Contradiction | undefined {
  const conflicts = order.steps.flatMap((step) => {
    const source = writer[step.index] as number;
    if (source < 0) return [];
    return writes
      .latestBefore(step, order)
      .flatMap((from) =>
        from === source || order.before(from, source) ? [] : [{ from, to: source, because: step.index }],
      );
  });
  for (const conflict of conflicts) order.add({ ...conflict, reason: 'overwritten', round: 1 });
  return order.settle() ? undefined : { kind: 'circle', edges: provenEdges(order, order.cycle(), writer) };
}

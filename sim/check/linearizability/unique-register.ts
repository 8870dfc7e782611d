/**
 * Checks the linearizability of a compare-and-set register in which every observed value was written once, in O(n log
 * n).
 *
 * If each value has one writer, the reads-from relation is known, and the search reduces to comparing intervals. The
 * operations on a value, and on the values that successive compare-and-sets derive from it, form a *block* (blocks.ts).
 * A block must be contiguous in any linearization, in the order write, reads, compare-and-set, reads, and so on. The
 * history is linearizable if and only if no two blocks conflict.
 *
 * See Gibbons and Korach, "Testing shared memories", SIAM J. Comput. 26(4), 1997; Golab, Li and Shah (PODC 2011) call
 * blocks zones. This module adds indefinite writes, which count if and only if their value was observed, and treats the
 * initial value as a write before everything. It ignores rejected compare-and-sets (mismatches). That can hide a
 * violation but never causes a false one, so the caller must search if there are any.
 */
import { contradictingBlocks, type Block } from './blocks.ts';
import { INITIAL, NOTHING } from './register-step.ts';
import type { RegisterStep } from './register-step.ts';

/**
 * A conflict, with a set of steps that is sufficient to prove it. The virtual write of the initial value is omitted.
 */
export interface UniqueConflict {
  /**
   * `unwritten`: an observed value was never written. `fork`: two compare-and-sets replaced the same value. `cycle`:
   * compare-and-sets depend on each other's values. `order`: within a block, a step completed before a required
   * predecessor started. `blocks`: two blocks conflict, and the steps are l(A), r(B), l(B) and r(A).
   */
  readonly kind: 'unwritten' | 'fork' | 'cycle' | 'order' | 'blocks';
  readonly steps: readonly RegisterStep[];
}

/**
 * The result of the check. `not-unique` means that an observed value has two writers, so this method does not apply.
 */
export type UniqueResult =
  | { readonly status: 'held' | 'not-unique' }
  | { readonly status: 'violated'; readonly conflict: UniqueConflict };

/** For each value, its writer, its readers and the compare-and-set that replaced it. */
interface Clusters {
  readonly writer: Int32Array;
  readonly replacedBy: Int32Array;
  /** The readers of value v are readers[firstReader[v]] … readers[firstReader[v + 1] - 1]. */
  readonly firstReader: Int32Array;
  readonly readers: Int32Array;
  readonly kept: Uint8Array;
}

/** A block, with the steps that have its first completion and its last invocation. */
interface ValueBlock extends Block {
  readonly first: RegisterStep | undefined;
  readonly last: RegisterStep;
}

/** Checks one register. All value numbers in `steps` must be below `valueCount`. */
export function checkUniqueRegister(steps: readonly RegisterStep[], valueCount: number): UniqueResult {
  const clusters = clustersOf(steps, valueCount);
  if (clusters === 'not-unique') return { status: 'not-unique' };
  const conflict = 'kind' in clusters ? clusters : conflictOfBlocks(steps, clusters);
  return conflict === undefined ? { status: 'held' } : { status: 'violated', conflict };
}

function clustersOf(steps: readonly RegisterStep[], valueCount: number): Clusters | UniqueConflict | 'not-unique' {
  const writer = new Int32Array(valueCount).fill(NOTHING);
  const observer = new Int32Array(valueCount).fill(NOTHING);
  const duplicated = new Uint8Array(valueCount);
  const kept = new Uint8Array(steps.length);
  for (let i = 0; i < steps.length; i++) {
    const step = steps[i] as RegisterStep;
    if (step.required) kept[i] = 1;
    if (step.to === NOTHING) continue;
    if (step.to === INITIAL) duplicated[INITIAL] = 2;
    else if (writer[step.to] !== NOTHING) duplicated[step.to] = 2;
    else writer[step.to] = i;
  }
  // Find the observed values. An indefinite write of an observed value happened, so a value that it observed counts
  // too.
  const pending: number[] = [];
  const observe = (value: number, by: number): void => {
    if (observer[value] !== NOTHING) return;
    observer[value] = by;
    pending.push(value);
  };
  for (let i = 0; i < steps.length; i++) {
    const step = steps[i] as RegisterStep;
    if (step.required && (step.kind === 'read' || step.kind === 'cas')) observe(step.from, i);
  }
  let unwritten: UniqueConflict | undefined;
  for (let value = pending.pop(); value !== undefined; value = pending.pop()) {
    if (duplicated[value] === 2) return 'not-unique';
    if (value === INITIAL) continue;
    const w = writer[value] as number;
    if (w === NOTHING) {
      unwritten ??= { kind: 'unwritten', steps: observers(steps, observer, observer[value] as number) };
      continue;
    }
    kept[w] = 1;
    const write = steps[w] as RegisterStep;
    if (write.kind === 'cas') observe(write.from, w);
  }
  return unwritten ?? linked(steps, valueCount, writer, kept);
}

/**
 * Returns a step and, if it is only known to have happened because its value was observed, the chain of its observers.
 */
function observers(steps: readonly RegisterStep[], observer: Int32Array, from: number): RegisterStep[] {
  const chain: RegisterStep[] = [];
  for (let i = from; ;) {
    const step = steps[i] as RegisterStep;
    chain.push(step);
    if (step.required) return chain;
    i = observer[step.to] as number;
  }
}

function linked(
  steps: readonly RegisterStep[],
  valueCount: number,
  writer: Int32Array,
  kept: Uint8Array,
): Clusters | UniqueConflict {
  const replacedBy = new Int32Array(valueCount).fill(NOTHING);
  const firstReader = new Int32Array(valueCount + 1);
  let fork: UniqueConflict | undefined;
  for (let i = 0; i < steps.length; i++) {
    const step = steps[i] as RegisterStep;
    if (step.kind === 'read') firstReader[step.from + 1] = (firstReader[step.from + 1] as number) + 1;
    if (step.kind !== 'cas' || kept[i] !== 1) continue;
    const other = replacedBy[step.from] as number;
    if (other === NOTHING) replacedBy[step.from] = i;
    else fork ??= { kind: 'fork', steps: [steps[other] as RegisterStep, step] };
  }
  if (fork !== undefined) return fork;
  for (let v = 0; v < valueCount; v++) firstReader[v + 1] = (firstReader[v + 1] as number) + (firstReader[v] as number);
  const readers = new Int32Array(firstReader[valueCount] as number);
  const next = firstReader.slice();
  for (let i = 0; i < steps.length; i++) {
    const step = steps[i] as RegisterStep;
    if (step.kind !== 'read') continue;
    const at = next[step.from] as number;
    readers[at] = i;
    next[step.from] = at + 1;
  }
  return { writer, replacedBy, firstReader, readers, kept };
}

function conflictOfBlocks(steps: readonly RegisterStep[], clusters: Clusters): UniqueConflict | undefined {
  const blocks: ValueBlock[] = [];
  const walked = new Uint8Array(steps.length);
  const keep = (block: ValueBlock | UniqueConflict | undefined): UniqueConflict | undefined => {
    if (block === undefined) return undefined;
    if ('kind' in block) return block;
    blocks.push(block);
    return undefined;
  };
  const initial = keep(walk(steps, clusters, undefined, walked));
  if (initial !== undefined) return initial;
  for (let i = 0; i < steps.length; i++) {
    const step = steps[i] as RegisterStep;
    if (step.kind !== 'write' || clusters.kept[i] !== 1) continue;
    const conflict = keep(walk(steps, clusters, i, walked));
    if (conflict !== undefined) return conflict;
  }
  // A compare-and-set that is not reachable from a write or the initial value depends on a cycle.
  const stranded = steps.findIndex((step, i) => step.kind === 'cas' && clusters.kept[i] === 1 && walked[i] !== 1);
  if (stranded !== -1) return { kind: 'cycle', steps: cycleFrom(steps, clusters, stranded) };
  const pair = contradictingBlocks(blocks);
  return pair === undefined ? undefined : between(...pair);
}

const lastInvoked = (known: RegisterStep | undefined, step: RegisterStep): RegisterStep =>
  known === undefined || step.call > known.call ? step : known;

const firstCompleted = (known: RegisterStep | undefined, step: RegisterStep): RegisterStep =>
  known === undefined || step.ret < known.ret ? step : known;

/**
 * Walks the block that starts with write `head`, or with the initial value if `head` is undefined, in the required
 * order of its steps.
 */
function walk(
  steps: readonly RegisterStep[],
  clusters: Clusters,
  head: number | undefined,
  walked: Uint8Array,
): ValueBlock | UniqueConflict | undefined {
  const { replacedBy, firstReader, readers, writer } = clusters;
  let latest: RegisterStep | undefined;
  let first: RegisterStep | undefined;
  let value = INITIAL;
  let at = head ?? NOTHING;
  for (;;) {
    if (at !== NOTHING) {
      const write = steps[at] as RegisterStep;
      walked[at] = 1;
      if (latest !== undefined && write.ret < latest.call) return { kind: 'order', steps: [latest, write] };
      latest = lastInvoked(latest, write);
      first = firstCompleted(first, write);
      // A second write of an unobserved value forms a block by itself.
      if (write.to === INITIAL || writer[write.to] !== at) break;
      value = write.to;
    }
    const before = latest;
    for (let i = firstReader[value] as number; i < (firstReader[value + 1] as number); i++) {
      const read = steps[readers[i] as number] as RegisterStep;
      if (before !== undefined && read.ret < before.call) return { kind: 'order', steps: [before, read] };
      latest = lastInvoked(latest, read);
      first = firstCompleted(first, read);
    }
    at = replacedBy[value] as number;
    if (at === NOTHING) break;
  }
  if (latest === undefined || first === undefined) return undefined;
  return head === undefined
    ? { l: -1, r: latest.call, first: undefined, last: latest }
    : { l: first.ret, r: latest.call, first, last: latest };
}

function cycleFrom(steps: readonly RegisterStep[], clusters: Clusters, start: number): RegisterStep[] {
  const seen = new Set<number>();
  let at = start;
  // Follow reads-from backwards until a step repeats. That step is on the cycle.
  while (!seen.has(at)) {
    seen.add(at);
    at = clusters.writer[(steps[at] as RegisterStep).from] as number;
  }
  const cycle: RegisterStep[] = [];
  const end = at;
  do {
    cycle.push(steps[at] as RegisterStep);
    at = clusters.writer[(steps[at] as RegisterStep).from] as number;
  } while (at !== end);
  return cycle;
}

function between(a: ValueBlock, b: ValueBlock): UniqueConflict {
  const steps = new Set<RegisterStep>();
  for (const step of [a.first, b.last, b.first, a.last]) if (step !== undefined) steps.add(step);
  return { kind: 'blocks', steps: [...steps] };
}

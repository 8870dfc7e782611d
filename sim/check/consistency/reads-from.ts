/**
 * Computes the reads-from relation: which write each read observed.
 *
 * The relation is known if every value that is read has exactly one writer and differs from the initial value. This
 * module verifies that, because histories that look unique often are not.
 *
 * A write with an unknown outcome is treated as having happened if and only if its value was read, directly or through
 * compare-and-sets. The others are dropped, because nothing can depend on them.
 */
import { clientText } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import { comparableJson } from '../../base/values/comparable.ts';
import { NONE, slotOf } from './session-steps.ts';
import type { Sessions, SessionStep } from './session-steps.ts';

/** The virtual write of the initial value, which precedes every step. */
export const INITIAL_WRITER = -2;

export interface ReadsFrom {
  /**
   * For each step, the step whose value it read. It is INITIAL_WRITER for the initial value and NONE if the step reads
   * nothing.
   */
  readonly writer: Int32Array;
  /** For each step, 1 if it is known to have happened. */
  readonly happened: Uint8Array;
}

/** A read of a value that was never written, or that only a failed write tried to write. */
export interface UnexplainedRead {
  readonly read: SessionStep;
  /**
   * If the reader is a compare-and-set with an unknown outcome, the chain of steps that proves it happened. The chain
   * ends in a completed operation.
   */
  readonly observers: readonly SessionStep[];
  readonly failed: Operation | undefined;
}

export type ReadsFromResult =
  | { readonly kind: 'known'; readonly readsFrom: ReadsFrom }
  | { readonly kind: 'unexplained'; readonly found: UnexplainedRead }
  | { readonly kind: 'ambiguous'; readonly reason: string };

/**
 * Finds the write that each read observed. The result is `ambiguous` if a value that was read has two writers or is
 * also the initial value.
 */
export function readsFromOf(sessions: Sessions): ReadsFromResult {
  const { steps } = sessions;
  const writers = new Map<string, number>();
  const twice = new Set<string>();
  for (const step of steps) {
    if (step.to === NONE) continue;
    const slot = slotOf(step.key, step.to);
    if (writers.has(slot) || step.to === 0) twice.add(slot);
    writers.set(slot, step.index);
  }
  const writer = new Int32Array(steps.length).fill(NONE);
  const happened = new Uint8Array(steps.length);
  const observer = new Int32Array(steps.length).fill(NONE);
  const reached = steps.filter((step) => step.definite).map((step) => step.index);
  for (const index of reached) happened[index] = 1;
  let unexplained: UnexplainedRead | undefined;
  for (let at = 0; at < reached.length; at++) {
    const step = steps[reached[at] as number] as SessionStep;
    if (step.from === NONE) continue;
    const slot = slotOf(step.key, step.from);
    if (twice.has(slot)) return { kind: 'ambiguous', reason: ambiguity(sessions, step) };
    const source = step.from === 0 ? INITIAL_WRITER : (writers.get(slot) ?? NONE);
    if (source === NONE)
      unexplained ??= { read: step, observers: observersOf(steps, observer, step), failed: sessions.failed.get(slot) };
    writer[step.index] = source;
    if (source >= 0 && happened[source] === 0) {
      happened[source] = 1;
      observer[source] = step.index;
      reached.push(source);
    }
  }
  if (unexplained !== undefined) return { kind: 'unexplained', found: unexplained };
  return { kind: 'known', readsFrom: { writer, happened } };
}

function observersOf(steps: readonly SessionStep[], observer: Int32Array, read: SessionStep): SessionStep[] {
  const chain: SessionStep[] = [];
  for (let at = observer[read.index] as number; at !== NONE; at = observer[at] as number)
    chain.push(steps[at] as SessionStep);
  return chain;
}

function ambiguity({ values }: Sessions, { op, from }: SessionStep): string {
  const value = comparableJson(values.valueOf(from));
  const name = op.key === '' ? value : `${op.key}=${value}`;
  const why = from === 0 ? 'is the initial value and was also written' : 'was written more than once';
  return `${name} ${why}, and read by ${clientText(op)} (operation ${op.id}): the write that it observed is ambiguous; write unique values`;
}

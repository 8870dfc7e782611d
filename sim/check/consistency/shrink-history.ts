/**
 * Shrinks a history to a small subset that still violates a consistency model.
 *
 * Two reductions are sound: removing a read, and removing a write that no remaining operation reads. Any valid order of
 * the history is also valid for the subset, so a violation in the subset is a violation in the history. Removing a
 * write that is still read would create a false violation. The shrinker removes halves first and then smaller chunks,
 * so it reduces a long history to a few operations in a few dozen trials.
 */
import type { Operation } from '../../history/operation.ts';
import { comparableJson } from '../../base/values/comparable.ts';

/**
 * Shrinks a history. `refuted` returns whether a candidate definitely violates the model, and is called at most
 * `trials` times.
 */
export function shrinkHistory(
  operations: readonly Operation[],
  refuted: (operations: readonly Operation[]) => boolean,
  trials: number,
): readonly Operation[] {
  let core = operations;
  let left = trials;
  for (let size = Math.ceil(core.length / 2); left > 0;) {
    let smaller = false;
    for (let at = core.length; at > 0 && left > 0; at -= size) {
      const gone = new Set(core.slice(Math.max(0, at - size), at));
      const candidate = withoutOrphanedReads(
        core.filter((op) => !gone.has(op)),
        core,
      );
      if (candidate.length === core.length || candidate.length === 0) continue;
      left--;
      if (!refuted(candidate)) continue;
      core = candidate;
      smaller = true;
    }
    if (size === 1 && !smaller) break;
    size = smaller ? Math.max(1, Math.min(size, Math.ceil(core.length / 2))) : Math.ceil(size / 2);
  }
  return core;
}

/** Removes from `part` the operations that read a value which is written in `whole` but not in `part`. */
export function withoutOrphanedReads(part: readonly Operation[], whole: readonly Operation[]): readonly Operation[] {
  const writtenBy = (ops: readonly Operation[]): Set<string> => new Set(ops.flatMap((op) => writtenValue(op) ?? []));
  const everWritten = writtenBy(whole);
  for (let now = part; ;) {
    const written = writtenBy(now);
    const next = now.filter((op) => {
      const value = readValue(op);
      return value === undefined || written.has(value) || !everWritten.has(value);
    });
    if (next.length === now.length) return next;
    now = next;
  }
}

const slot = (op: Operation, value: unknown): string => `${op.key}\n${comparableJson(value ?? null)}`;

function writtenValue(op: Operation): string | undefined {
  if (op.f === 'read') return undefined;
  return slot(op, op.f === 'cas' ? (op.input as unknown[])[1] : op.input);
}

function readValue(op: Operation): string | undefined {
  if (op.f === 'write' || (op.f === 'read' && op.outcome !== 'ok')) return undefined;
  return slot(op, op.f === 'cas' ? (op.input as unknown[])[0] : op.output);
}

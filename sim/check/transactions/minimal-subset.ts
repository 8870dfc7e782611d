/** Shrinks a history of transactions to a small subset that still violates an isolation level. */
import { transactionSteps, type Operation } from '../../history/operation.ts';
import type { Level } from './levels.ts';
import { observe, type ObserverOptions } from './observations.ts';
import { nameOfValue, transactionsOf } from './transaction.ts';
import { versionOrder } from './version-choices.ts';

/** The maximum number of transactions to process in all trials together. */
const MAX_WORK = 200_000;

/** A micro-operation, identified by its transaction and position. */
interface TransactionStep {
  readonly op: Operation;
  readonly at: number;
}

/**
 * Removes whatever the violation does not need: first whole transactions, then micro-operations. Removing a write also
 * removes all reads of it, so any order that explains the history explains the subset too.
 */
export function minimalSubset(
  operations: readonly Operation[],
  level: Level,
  options: ObserverOptions,
): readonly Operation[] {
  let work = MAX_WORK;
  const contradicts = (steps: readonly (readonly TransactionStep[])[]): boolean => {
    const part = partOf(operations, steps.flat());
    work -= part.length;
    const observations = observe(transactionsOf(part), options);
    const isWhole = observations.anomalies.length === 0 && observations.problem === undefined;
    return isWhole && versionOrder(observations, level) === 'none';
  };
  const whole = operations.map((op) => transactionSteps(op).map((_, at): TransactionStep => ({ op, at })));
  const few = fewest(whole, contradicts, () => work > 0);
  const single = few.flat().map((step) => [step]);
  return partOf(operations, fewest(single, contradicts, () => work > 0).flat());
}

/** Removes halves, quarters and so on down to single items, as long as the rest still passes. */
function fewest<T>(
  items: readonly T[],
  passes: (items: readonly T[]) => boolean,
  mayGoOn: () => boolean,
): readonly T[] {
  let part = items;
  for (let size = Math.ceil(part.length / 2); mayGoOn(); size = Math.ceil(size / 2)) {
    const before = part.length;
    for (let end = part.length; end > 0 && mayGoOn(); end -= size) {
      const less = part.filter((_, i) => i < end - size || i >= end);
      if (passes(less)) part = less;
    }
    if (size === 1 && part.length === before) break;
  }
  return part;
}

/** Returns the operations reduced to these steps, without the reads of removed writes. */
function partOf(operations: readonly Operation[], steps: readonly TransactionStep[]): readonly Operation[] {
  const kept = new Map<Operation, Set<number>>();
  for (const { op, at } of steps) {
    const places = kept.get(op);
    if (places === undefined) kept.set(op, new Set([at]));
    else places.add(at);
  }
  const gone = new Map<string, Set<unknown>>();
  for (const op of operations)
    for (const [at, [f, key, value]] of transactionSteps(op).entries()) {
      if (f === 'r' || f === 'all' || kept.get(op)?.has(at) === true) continue;
      const values = gone.get(String(key));
      if (values === undefined) gone.set(String(key), new Set([nameOfValue(value)]));
      else values.add(nameOfValue(value));
    }
  const isGone = (key: unknown, seen: unknown): boolean => {
    const values = gone.get(String(key));
    return (
      values !== undefined && (Array.isArray(seen) ? seen : [seen]).some((value) => values.has(nameOfValue(value)))
    );
  };
  return operations.flatMap((op) => {
    const places = kept.get(op);
    if (places === undefined) return [];
    const left = transactionSteps(op).filter(([f, key, seen], at) => {
      if (!places.has(at)) return false;
      if (f === 'all') return !((key ?? []) as [string, unknown][]).some(([name, value]) => isGone(name, value));
      return f !== 'r' || !isGone(key, seen);
    });
    return left.length === 0 ? [] : [{ ...op, input: left, ...(op.output === undefined ? {} : { output: left }) }];
  });
}

/** Removes the real-time order that a recorded history does not determine, by moving invocations earlier. */
import type { Operation } from '../operation.ts';
import { numberEvents, type Numbered } from './instants.ts';

/** Makes all operations concurrent, by moving every invocation before the first completion. */
export const concurrent = (operations: readonly Operation[]): Operation[] => renumbered(operations, () => -1);

/**
 * Moves invocations earlier. `earliest` maps an operation's id to the id of the operation whose invocation time it
 * takes.
 */
export const invokedEarlier = (operations: readonly Operation[], earliest: ReadonlyMap<number, number>): Operation[] =>
  renumbered(operations, ({ id }) => (operations[earliest.get(id) ?? id] as Operation).invoked);

function renumbered(operations: readonly Operation[], invokedOf: (operation: Operation) => number): Operation[] {
  const sorted = operations.toSorted((a, b) => invokedOf(a) - invokedOf(b));
  const numbers = numberEvents(
    sorted.map((operation) => ({
      from: BigInt(invokedOf(operation)),
      to: operation.completed === Number.MAX_SAFE_INTEGER ? undefined : BigInt(operation.completed),
    })),
  );
  const moved = sorted.map((operation, i) => {
    const { invoked, completed = Number.MAX_SAFE_INTEGER } = numbers[i] as Numbered;
    return { ...operation, invoked, completed };
  });
  return moved.sort((a, b) => a.id - b.id);
}

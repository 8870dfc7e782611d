/** Applies a change to a value. All stores that keep whole values and decide on one node share this logic. */
import { copyOf } from '../../sim/index.ts';
import type { Change, StoredValue, WholeWrite } from './command.ts';

/**
 * Returns the value after `change`, or undefined if a compare-and-set finds a different value. It does not modify
 * `value`.
 */
export function applyChange(value: StoredValue | null, change: Change | WholeWrite): StoredValue | undefined {
  switch (change.f) {
    case 'write':
      return change.value;
    case 'add':
      return [...elementsOf(value), change.value];
    case 'remove':
      return elementsOf(value).filter((element) => element !== change.value);
    case 'increment':
      return (typeof value === 'number' ? value : 0) + change.by;
    case 'cas':
      return value === change.from ? change.to : undefined;
  }
}

/** Applies a change to a store in place. Returns false if a compare-and-set finds a different value. */
export function change({ values }: { readonly values: Record<string, StoredValue> }, asked: Change): boolean {
  const after = applyChange(values[asked.key] ?? null, asked);
  if (after !== undefined) values[asked.key] = after;
  return after !== undefined;
}

const elementsOf = (value: StoredValue | null): readonly (string | number)[] =>
  Array.isArray(value) ? (copyOf(value) as readonly (string | number)[]) : [];

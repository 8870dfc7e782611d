/** What a store remembers of those who ask it by name: the last operations, and the highest token of each key. */
import { reject } from '../../sim/index.ts';
import type { Context } from '../../sim/index.ts';
import type { ComponentRequest } from '../base/component-request.ts';

export interface Memory {
  /** Names of operations that have written, the oldest first. */
  operations: Set<string>;
  /** By key. */
  tokens: Map<string, number>;
  /** Writes that were let through although a later holder of their lock had written. */
  overtaken: number;
}

/** The same on a disk. */
export interface MemoryRecord {
  readonly operations: readonly string[];
  readonly tokens: readonly (readonly [string, number])[];
}

/** Operations that are known again. A retry comes within seconds. */
const MOST = 10_000;

export const memoryFrom = ({ operations, tokens }: MemoryRecord = { operations: [], tokens: [] }): Memory => ({
  operations: new Set(operations),
  tokens: new Map(tokens),
  overtaken: 0,
});

export const recordOf = ({ operations, tokens }: Memory): MemoryRecord => ({
  operations: [...operations],
  tokens: [...tokens],
});

export function noteAsked(
  memory: Memory,
  { key, operation, token }: { readonly key: string; readonly operation?: string; readonly token?: number },
): void {
  if (operation !== undefined) {
    memory.operations.add(operation);
    if (memory.operations.size > MOST) memory.operations.delete(memory.operations.values().next().value as string);
  }
  if (token === undefined) return;
  const highest = memory.tokens.get(key) ?? 0;
  if (token < highest) memory.overtaken++;
  memory.tokens.set(key, Math.max(highest, token));
}

/** False for an operation that has written already. With `fencing` it refuses what comes under an earlier holder's lock. */
export function isNew(
  memory: Memory | undefined,
  { operation, token }: ComponentRequest,
  { key, fencing }: { readonly key: string; readonly fencing: boolean },
  ctx: Pick<Context, 'note'>,
): boolean {
  if (memory === undefined) return true;
  if (operation !== undefined && memory.operations.has(operation)) return false;
  const highest = memory.tokens.get(key) ?? 0;
  if (token === undefined || token >= highest) return true;
  if (fencing) throw reject('stale-token', `token ${token} is below ${highest}`);
  ctx.note(`lets token ${token} write after ${highest}`);
  return true;
}

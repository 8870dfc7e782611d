/** A store's memory of recent idempotency keys and of the highest fencing token for each key. */
import { reject, type Context } from '../../sim/index.ts';
import type { ComponentRequest } from '../base/component-request.ts';
import { evictOldest } from '../base/evict-oldest.ts';

export interface Memory {
  /** The idempotency keys of the applied writes, oldest first. */
  operations: Set<string>;
  /** The highest fencing token seen for each key. */
  tokens: Map<string, number>;
  /** The number of writes that were accepted although a later lock holder had already written. */
  overtaken: number;
}

/** The on-disk form of the idempotency keys and tokens. */
export interface MemoryRecord {
  readonly operations: readonly string[];
  readonly tokens: readonly (readonly [string, number])[];
}

/** The number of idempotency keys to remember. This is enough because retries arrive within seconds. */
const MAX_KEYS = 10_000;

export const memoryFrom = ({ operations, tokens }: MemoryRecord = { operations: [], tokens: [] }): Memory => ({
  operations: new Set(operations),
  tokens: new Map(tokens),
  overtaken: 0,
});

export const recordOf = ({ operations, tokens }: Memory): MemoryRecord => ({
  operations: [...operations],
  tokens: [...tokens],
});

export function rememberRequest(
  memory: Memory,
  { key, operation, token }: { readonly key: string; readonly operation?: string; readonly token?: number },
): void {
  if (operation !== undefined) {
    memory.operations.add(operation);
    evictOldest(memory.operations, MAX_KEYS);
  }
  if (token === undefined) return;
  const highest = memory.tokens.get(key) ?? 0;
  if (token < highest) memory.overtaken++;
  memory.tokens.set(key, Math.max(highest, token));
}

/**
 * Returns false if a write with this idempotency key was already applied. With `fencing`, it rejects a stale fencing
 * token.
 */
export function isNew(
  memory: Memory | undefined,
  { operation, token }: ComponentRequest,
  { key, fencing }: { readonly key: string; readonly fencing: boolean },
  ctx: Pick<Context, 'note' | 'narrator'>,
): boolean {
  if (memory === undefined) return true;
  if (operation !== undefined && memory.operations.has(operation)) {
    ctx.narrator?.say(`ignores the repeated request ${operation}`);
    return false;
  }
  const highest = memory.tokens.get(key) ?? 0;
  if (token === undefined || token >= highest) return true;
  if (fencing) throw reject('stale-token', `token ${token} is below ${highest}`);
  ctx.note(`accepts a write with stale token ${token} after ${highest}`);
  return true;
}

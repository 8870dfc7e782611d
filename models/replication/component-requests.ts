/** Maps component requests (`ask`) to the reads and updates of a replicated store. */
import type { Context, Flow } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { conflictOn, withKeyLock } from '../storage/key-locks.ts';
import { applyChange } from './apply-change.ts';
import type { Command, ReadReply, ReadRequest, StoredValue, UpdateReply } from './command.ts';
import type { IdempotencyKeys } from './idempotency-keys.ts';

export interface StoreOperations {
  read(request: ReadRequest): Flow<ReadReply>;
  update(command: Command): Flow<UpdateReply>;
}

/** Generates a unique idempotency key for a request that has none. */
export const newIdempotencyKey = <S>(ctx: Context<S>): string =>
  `${ctx.self.id}@${ctx.clock.monotonic}/${ctx.random.int(2 ** 32)}`;

/**
 * Serves a component request as a read or a write. The request's idempotency key is used as the key or value if either
 * is missing.
 */
export const serveComponentRequest = <S>(
  asked: ComponentRequest,
  own: StoreOperations,
  ctx: Context<S>,
): Flow<ComponentResponse> => withKeyLock(asked, () => serve(asked, own, ctx), ctx);

function* serve<S>(asked: ComponentRequest, own: StoreOperations, ctx: Context<S>): Flow<ComponentResponse> {
  const by = ctx.self.id;
  const { op, operation = newIdempotencyKey(ctx) } = asked;
  const { key = operation, value = operation } = asked;
  if (op === 'read') return { by, ...(yield* own.read({ key })) };
  const condition = asked.ifUnchanged && { expected: asked.previous ?? null };
  yield* own.update({ f: 'write', key, value, session: '', seq: 0, operation, ...condition });
  return { by };
}

/**
 * Rejects a conditional update unless its key has the expected value at the end of the leader's log. `pending` are the
 * commands that `store` has yet to apply. If the update commits, they do too, so the replicas need not check again.
 */
export function requireExpected(
  { key, operation, expected }: Command,
  store: { readonly values: Record<string, StoredValue>; readonly operations?: IdempotencyKeys },
  pending: readonly Command[],
  ctx: Pick<Context, 'count'>,
): void {
  const logged = new Set<string | undefined>();
  let value = store.values[key] ?? null;
  for (const command of pending) {
    const id = command.operation;
    if (command.key !== key || (id !== undefined && (logged.has(id) || store.operations?.has(id)))) continue;
    logged.add(id);
    value = applyChange(value, command) ?? value;
  }
  if (value !== expected && !logged.has(operation)) throw conflictOn(key, ctx);
}

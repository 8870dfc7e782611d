/** Maps component requests (`ask`) to the reads and updates of a replicated store. */
import type { Context, Flow } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import type { Command, ReadReply, ReadRequest, UpdateReply } from './command.ts';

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
export function* serveComponentRequest<S>(
  asked: ComponentRequest,
  own: StoreOperations,
  ctx: Context<S>,
): Flow<ComponentResponse> {
  const by = ctx.self.id;
  const { op, operation = newIdempotencyKey(ctx) } = asked;
  const { key = operation, value = operation } = asked;
  if (op === 'read') return { by, ...(yield* own.read({ key })) };
  yield* own.update({ f: 'write', key, value, session: '', seq: 0, operation });
  return { by };
}

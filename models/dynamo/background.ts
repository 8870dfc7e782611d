/** Periodic background tasks of a node. */
import type { Flow, Micros } from '../../sim/index.ts';
import type { DynamoContext } from './dynamo-state.ts';

/** Runs `round` repeatedly with a pause of `every` in between. Each node starts at a random offset. */
export function* rounds(every: Micros, ctx: DynamoContext, round: (n: number) => Flow<unknown>): Flow {
  let n = ctx.random.between(0, 1_000);
  yield* ctx.sleep(ctx.random.between(0, every));
  for (;;) {
    if (ctx.state.broken) return;
    if (othersIn(ctx).length > 0) yield* round(n++);
    yield* ctx.sleep(every);
  }
}

/** Returns the other members of the ring. */
export const othersIn = (ctx: DynamoContext): readonly string[] =>
  ctx.state.ring.split(' ').filter((node) => node !== ctx.self.id);

/** Returns the peer for round `n`, in round-robin order. */
export function peerAt(n: number, ctx: DynamoContext): string {
  const others = othersIn(ctx);
  return others[n % others.length] as string;
}

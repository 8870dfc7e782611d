/** An event store in a manually driven world, with flows that send it requests. */
import { CallError, constant, us, type Context, type Flow, type NodeRef } from '../../../sim/index.ts';
import type { Op } from '../../../sim/world/flows/op.ts';
import { World } from '../../../sim/world/world.ts';
import { eventStore, type EventStoreOptions, type EventStoreProtocol } from '../../../models/index.ts';
import { runner } from '../../support/bare-world.ts';

export type Store = NodeRef<EventStoreProtocol>;
export type Asking = (store: Store, ctx: Context<string[]>, log: (line: unknown) => void) => Flow<unknown>;

/** Runs each of `apps` as a flow on its own node: `app1`, `app2`, … */
export function storeBench(options: EventStoreOptions, apps: readonly Asking[], seed = 'events'): World {
  const world = new World({ seed });
  world.links({ latency: constant(us(100)) });
  const store = world.node('store', { actor: eventStore(options), disk: { fsync: constant(us(500)) } });
  for (const [i, app] of apps.entries())
    world.node(`app${i + 1}`, { actor: runner((ctx, log) => app(store, ctx, (line) => log(JSON.stringify(line)))) });
  return world;
}

export const linesOf = (world: World, node = 'app1'): unknown[] =>
  (world.named(node).state as string[]).map((line) => JSON.parse(line) as unknown);

/** Returns the events `e0`, `e1`, … with the given numbers. */
export const events = (...numbers: readonly number[]) => numbers.map((n) => ({ id: `e${n}`, type: 'happened' }));

/** Returns the response to a call, or its error code. */
export function* codeOr<T>(call: Op<T>): Flow<T | string> {
  try {
    return yield* call;
  } catch (error) {
    if (error instanceof CallError) return error.code;
    throw error;
  }
}

/** A scripted client for testing a broker's responses. */
import { constant, defineActor, s, type CallError, type Context, type Flow, type NodeRef } from '../../../sim/index.ts';
import {
  workQueue,
  type Delivered,
  type QueueProtocol,
  type QueueState,
  type WorkQueueOptions,
} from '../../../models/index.ts';
import { drive, newWorld } from '../../support/bare-world.ts';

/** Runs `body` as the client of a broker that is 1 ms away and syncs instantly. Returns the broker's final state. */
export function withBroker(
  options: WorkQueueOptions,
  body: (ask: Asks, ctx: Context<object>) => Flow,
  until = s(20),
): QueueState {
  const world = newWorld();
  const broker: NodeRef<QueueProtocol> = world.node('broker', {
    actor: workQueue(options),
    disk: { fsync: constant(0) },
  });
  const asks = (ctx: Context<object>): Asks => ({
    *publish(id, priority = 0, group = '') {
      try {
        yield* ctx.call(broker, 'publish', { id, body: id, priority, group });
        return 'ok';
      } catch (error) {
        return (error as CallError).code;
      }
    },
    *receive(wait = 0, seq) {
      const asks = seq === undefined ? {} : { asks: { session: 'me~1', seq } };
      return yield* ctx.call(broker, 'receive', { consumer: 'me', wait, ...asks });
    },
    extend: (id, receipt) => ctx.send(broker, 'extend', { id, receipt }),
    *acknowledge(id, receipt) {
      try {
        yield* ctx.call(broker, 'acknowledge', { id, receipt });
        return 'ok';
      } catch (error) {
        return (error as CallError).code;
      }
    },
  });
  world.node('client', {
    actor: defineActor<object, object>({
      role: 'client',
      init: () => ({}),
      start: (_state, ctx) => ctx.spawn(body(asks(ctx), ctx)),
    }),
  });
  drive(world, until);
  return world.named('broker').state as QueueState;
}

interface Asks {
  publish(id: string, priority?: number, group?: string): Flow<string>;
  extend(id: string, receipt: number): void;
  receive(wait?: number, seq?: number): Flow<Delivered | undefined>;
  acknowledge(id: string, receipt: number): Flow<string>;
}

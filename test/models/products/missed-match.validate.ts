/**
 * Validates the rate of missed matches when each user reads before writing a like, against the closed form (10 seeds ×
 * 2,000 pairs).
 */
import { test } from '@jest/globals';
import { constant, s, us, type Flow, type NodeRef } from '../../../sim/index.ts';
import { commandServer, eventsOf, eventStore, PAIRS } from '../../../models/index.ts';
import type { CommandProtocol, EventStoreProtocol, EventStoreState, SwipeCommand } from '../../../models/index.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';
import { judge, seedsFor } from '../oracle-table.ts';

const PAIRS_OF_PEOPLE = 2_000;
/** Both users swipe at a random time in this window. */
const WINDOW = s(10);

/** Returns the fraction of mutual likes that do not become a match, with `delay` between the read and the write. */
function missed(seed: string, delay: number, conflicts: 'append-again' | 'decide-again'): number {
  const world = new World({ seed });
  world.links({ latency: constant(us(1)) });
  const store: NodeRef<EventStoreProtocol> = world.node('pairs', {
    actor: eventStore({ numbered: 'at-commit', open: constant(us(1)) }),
    disk: { fsync: constant(us(1)) },
  });
  const actor = commandServer({ ...PAIRS, store, conflicts, serviceTime: constant(delay), timeout: s(10) });
  const server = world.node('swipes', { actor, cpu: { servers: 100_000 } });
  const swipe = (pair: number, by: 'ann' | 'bob') =>
    runner(function* (ctx): Flow {
      yield* ctx.sleep(ctx.random.int(WINDOW));
      const command: SwipeCommand = { does: 'like', by, of: by === 'ann' ? 'bob' : 'ann' };
      const payload = { stream: `pair ${pair}`, operation: `${by} ${pair}`, command };
      yield* ctx.call(server as NodeRef<CommandProtocol<SwipeCommand>>, 'command', payload, { timeout: s(20) });
    });
  for (let pair = 1; pair <= PAIRS_OF_PEOPLE; pair++)
    for (const by of ['ann', 'bob'] as const) world.node(`${by}${pair}`, { actor: swipe(pair, by) });
  drive(world, 3 * WINDOW);
  const events = eventsOf(world.named('pairs').state as EventStoreState) ?? [];
  return 1 - events.filter(({ type }) => type === 'matched').length / PAIRS_OF_PEOPLE;
}

test.each([0.01, 0.1])('[I2a] d/W = %d', (share) => {
  const name = `[I2a] look first, d/W=${share}`;
  const delay = share * WINDOW;
  const figures = seedsFor(name, 10).map((seed) => missed(seed, delay, 'append-again'));
  const sound = `[I2a] one order, d/W=${share}`;
  judge([
    { name, published: 1 - (1 - share) ** 2, figures },
    { name: sound, published: 0, figures: [missed(sound, delay, 'decide-again')] },
  ]);
});

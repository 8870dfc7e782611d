import { expect, test } from '@jest/globals';
import { s } from '../../../sim/index.ts';
import { warehouse } from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

test('delayed duplicate requests sell nothing to an order whose reservation has expired', () => {
  const world = newWorld();
  const stock = world.node('stock', { actor: warehouse({ stock: 1, expiresAfter: s(1) }) });
  const shop = runner(function* (ctx, log) {
    for (const pause of [s(2), 0]) {
      yield* ctx.call(stock, 'reserve', { order: 'a' });
      yield* ctx.sleep(pause);
      try {
        yield* ctx.call(stock, 'confirm', { order: 'a' });
      } catch ({ code }) {
        log(code);
      }
    }
  });
  world.node('shop', { actor: shop });
  drive(world, s(5));
  expect(world.named('shop').state).toEqual(['expired', 'expired']);
  expect(world.named('stock').state.free).toBe(1);
});

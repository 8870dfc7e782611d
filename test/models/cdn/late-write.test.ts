import { expect, test } from '@jest/globals';
import { defineActor, ms, s } from '../../../sim/index.ts';
import { cdnCache, lru, webOrigin } from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

/** A store that serves reads immediately but applies no write in the first two seconds. */
const slowToWrite = defineActor({
  role: 'store',
  init: () => ({ value: 'old' }),
  flows: {
    *ask({ op, value }, ctx) {
      if (op === 'write') {
        yield* ctx.sleep(Math.max(0, s(2) - ctx.clock.monotonic));
        ctx.update((state) => void (state.value = value));
      }
      return { by: ctx.self.id, value: ctx.state.value };
    },
  },
});

test('a write that takes effect after the origin has timed out is purged again', () => {
  const world = newWorld();
  const edge = world.ref('edge');
  const target = world.node('store', { actor: slowToWrite });
  const headers = { 'cache-control': 'max-age=60' };
  const origin = world.node('origin', {
    actor: webOrigin({ target, headers, timeout: ms(300), purges: { subscribers: [edge] } }),
  });
  world.node(edge, { actor: cdnCache({ upstreams: [origin], capacity: 1, policy: lru() }) });
  const reader = runner(function* (ctx, log) {
    ctx.send(origin, 'ask', { op: 'write', key: 'k', value: 'new', operation: 'edit' });
    for (const pause of [s(1), s(2)]) {
      yield* ctx.sleep(pause);
      log((yield* ctx.call(edge, 'ask', { op: 'read', key: 'k' })).value);
    }
  });
  world.node('reader', { actor: reader });
  drive(world, s(5));
  expect(world.named('reader').state).toEqual(['old', 'new']);
});

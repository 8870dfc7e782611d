import { expect, test } from '@jest/globals';
import { askAllForLeaders, emptyLeaderCache } from '../../../models/log/partition-leaders.ts';
import { defineActor, s, World } from '../../../sim/internal.ts';
import { crash } from '../../../sim/world/nodes/lifecycle.ts';
import { drive } from '../../support/bare-world.ts';

/** A broker that believes it is the leader. */
const broker = (leaderEpoch) =>
  defineActor({
    role: 'broker',
    init: () => ({}),
    on: { metadata: (_state, _nothing, ctx) => [{ partition: 'bills-0', leader: ctx.self.id, leaderEpoch }] },
  });

test.each([
  ['leader', 'gone', 'deposed'],
  ['deposed', 'leader', 'gone'],
  ['gone', 'deposed', 'leader'],
])('a writer finds the leader in its first metadata round of %s, %s and %s', (...names) => {
  const world = new World({ seed: 'leaders' });
  const brokers = names.map((id) => world.node(id, { actor: broker(id === 'leader' ? 2 : 1) }));
  let learnt;
  function* asking(ctx) {
    yield* ctx.sleep(s(1));
    yield* askAllForLeaders(brokers, ctx);
    learnt = ctx.state.leaders['bills-0']?.leader;
  }
  const start = (_state, ctx) => ctx.spawn(asking(ctx));
  world.node('writer', { actor: defineActor({ role: 'writer', init: emptyLeaderCache, start }) });
  drive(world, s(0.5));
  crash(world, world.named('gone'));
  drive(world, s(2));
  expect(learnt).toBe('leader');
});

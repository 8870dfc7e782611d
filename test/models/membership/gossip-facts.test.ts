import { expect, test } from '@jest/globals';
import { constant, ms, s } from '../../../sim/index.ts';
import { fixedTimeout, gossipMembership, type GossipProtocol, type GossipState } from '../../../models/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { World } from '../../../sim/world/world.ts';
import { drive, runner } from '../../support/bare-world.ts';

type State = GossipState<{ last: number }>;
const SIZE = 16;

/**
 * Creates a group whose members report loads from 1 to 16 at 1 s. The third member reports a new schema version at 5 s.
 */
const group = () => {
  const world = new World({ seed: 'facts' });
  world.links({ latency: constant(ms(1)) });
  const nodes = world.refs<GossipProtocol>('n', SIZE);
  const facts = { load: 'own', schema: 'highest' } as const;
  for (const node of nodes)
    world.node(node, { actor: gossipMembership({ nodes, detector: fixedTimeout({ timeout: '20s' }), facts }) });
  world.node('operator', {
    actor: runner(function* (ctx) {
      yield* ctx.sleep(s(1));
      for (const [i, node] of nodes.entries()) yield* ctx.call(node, 'say', { name: 'load', value: i + 1 });
      yield* ctx.sleep(s(4));
      yield* ctx.call(nodes[2] as (typeof nodes)[number], 'say', { name: 'schema', value: 7 });
    }),
  });
  const states = (): State[] => nodes.map(({ id }) => world.named(id).state as State);
  return { world, states };
};

test('each member knows the load of all others after a few rounds', () => {
  const { world, states } = group();
  drive(world, s(12));
  for (const { members } of states())
    for (const { id, facts } of members.values()) expect([id, facts?.['load']]).toEqual([id, Number(id.slice(1))]);
});

test('a new schema version reaches every member in O(log n) rounds, and a restarted member adopts it', () => {
  const { world, states } = group();
  drive(world, s(4));
  crash(world, world.named('n9'));
  drive(world, s(5) + Math.ceil(2 * Math.log2(SIZE)) * s(1));
  const up = states().filter((_, i) => i !== 8);
  expect(up.map(({ facts }) => facts?.['schema'])).toEqual(Array(SIZE - 1).fill(7));
  restart(world, world.named('n9'));
  drive(world, s(25));
  expect((world.named('n9').state as State).facts?.['schema']).toBe(7);
});

test('an undeclared fact or an unknown kind of fact is rejected', () => {
  const nodes = [{ id: 'n1', index: 0 }];
  const detector = fixedTimeout({ timeout: '20s' });
  expect(() => gossipMembership({ nodes, detector, facts: { load: 'owm' as 'own' } })).toThrow(/facts\.load.*'own'/);
});

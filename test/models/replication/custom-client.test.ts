import { expect, test } from '@jest/globals';
import { defineActor, ms, s, type NodeRef } from '../../../sim/index.ts';
import {
  primaryReplica,
  primaryStore,
  raft,
  raftStore,
  type KvClientState,
  type KvStore,
  type RaftProtocol,
  type ReplicaProtocol,
} from '../../../models/index.ts';
import type { World } from '../../../sim/world/world.ts';
import { drive, newWorld } from '../../support/bare-world.ts';

const raftGroup = (world: World): KvStore => {
  const nodes: NodeRef<RaftProtocol>[] = world.refs<RaftProtocol>('n', 3);
  for (const node of nodes) world.node(node, { actor: raft({ nodes }) });
  return raftStore({ nodes });
};

const primaryGroup = (world: World): KvStore => {
  const nodes: NodeRef<ReplicaProtocol>[] = world.refs<ReplicaProtocol>('n', 3);
  for (const node of nodes) world.node(node, { actor: primaryReplica({ nodes }) });
  return primaryStore({ nodes });
};

test.each([
  ['raftStore', raftGroup],
  ['primaryStore', primaryGroup],
])('%s: two calls of update from a custom actor are two separate updates', (_name, placed) => {
  const world = newWorld();
  const store = placed(world);
  const read: unknown[] = [];
  const actor = defineActor<KvClientState, object>({
    role: 'client',
    init: (ctx) => ({ session: ctx.self.id, issued: 0, target: 0, counter: 0, succeeded: 0, quorums: [] }),
    start: (_state, ctx) =>
      ctx.spawn(
        (function* writing() {
          yield* ctx.sleep(s(1));
          for (const value of ['a', 'b', 'c']) {
            yield* store.update({ f: 'write', key: 'x', value }, 0, ctx);
            read.push((yield* store.read('x', 0, ctx)).value);
            yield* ctx.sleep(ms(10));
          }
        })(),
      ),
  });
  world.node('c', { actor });
  drive(world, s(5));
  expect(read).toEqual(['a', 'b', 'c']);
});

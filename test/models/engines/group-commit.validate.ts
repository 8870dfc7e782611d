/** [G1b] The latency of randomly arriving commits, and the number of commits per fsync. */
import { describe, test } from '@jest/globals';
import { constant, ms, type NodeRef } from '../../../sim/index.ts';
import { World } from '../../../sim/world/world.ts';
import { engineStore, lsm, type EngineStoreOptions, type KvProtocol, type LsmState } from '../../../models/index.ts';
import { drive, runner } from '../../support/bare-world.ts';
import { judge, seedsFor } from '../oracle-table.ts';

const FSYNC = ms(10);
const COMMITS = 20_000;

interface Measured {
  /** The latency, in units of one fsync. */
  readonly latency: number;
  readonly perFsync: number;
}

function measured(load: number, fsync: 'always' | 'group', seed: string): Measured {
  const world = new World({ seed });
  world.links({ latency: constant(0) });
  const options: EngineStoreOptions<LsmState> = { engine: lsm({ memoryRows: 1_000_000 }), fsync };
  const store = world.node('store', {
    actor: engineStore(options),
    disk: { fsync: constant(FSYNC) },
  }) as NodeRef<KvProtocol>;
  let waited = 0;
  let done = 0;
  const ends = new Set<number>();
  const actor = runner(function* (ctx) {
    yield* ctx.sleep(ms(100));
    for (let n = 0; n < COMMITS; n++) {
      yield* ctx.sleep(Math.round((-Math.log(1 - ctx.random.next()) * FSYNC) / load));
      const since = world.now;
      ctx.spawn(
        (function* () {
          yield* ctx.call(store, 'put', { key: 'a', value: n });
          waited += world.now - since;
          done++;
          ends.add(world.now);
        })(),
      );
    }
  });
  world.node('app', { actor });
  drive(world, Math.round((COMMITS * FSYNC * 1.2) / load) + ms(10_000));
  if (done !== COMMITS) throw new Error(`${done} of ${COMMITS} commits are done`);
  return { latency: waited / done / FSYNC, perFsync: done / ends.size };
}

describe('[G1b] 10 seeds of 20,000 commits, including the unpublished a = 0.7', () => {
  test.each([
    [0.5, 1.226, 1.107],
    [0.7, 1 + 0.7 / (2 * (0.7 + Math.exp(-0.7))), 0.7 + Math.exp(-0.7)],
    [1, 1.366, 1.368],
    [2, 1.468, 2.135],
  ])('group commit, a = %d', (load, latency, perFsync) => {
    const runs = seedsFor(`group ${load}`, 10).map((seed) => measured(load, 'group', seed));
    judge([
      {
        name: `[G1b] a ${load}, latency / F`,
        published: latency,
        tolerance: 0.02,
        figures: runs.map((run) => run.latency),
      },
      {
        name: `[G1b] a ${load}, commits / fsync`,
        published: perFsync,
        tolerance: 0.02,
        figures: runs.map((run) => run.perFsync),
      },
    ]);
  });

  test.each([0.5, 0.7])('one fsync per commit, a = %d', (load) => {
    const runs = seedsFor(`always ${load}`, 10).map((seed) => measured(load, 'always', seed));
    judge([
      {
        name: `[G1b] a ${load}, one each, latency / F`,
        published: 1 + load / (2 * (1 - load)),
        tolerance: 0.02,
        figures: runs.map((run) => run.latency),
      },
      {
        name: `[G1b] a ${load}, one each, commits / fsync`,
        published: 1,
        tolerance: 0.02,
        figures: runs.map((run) => run.perFsync),
      },
    ]);
  });
});

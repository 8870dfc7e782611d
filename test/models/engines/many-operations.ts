/**
 * Runs many operations against one engine with an unconstrained simulated disk and CPU, to measure the simulator's own
 * cost.
 */
import { choice, constant, count, defineScenario, holds, ms, s, sometimes, us, type NodeRef } from 'orrery';
import {
  btree,
  client,
  engineStore,
  kvOperations,
  lsm,
  openLoop,
  timeSeries,
  timeSeriesStore,
  type EngineState,
  type KvProtocol,
  type StorageEngine,
} from 'orrery/models';

const SERIES = 100;

/** Generates five samples per millisecond, and as many reads of a series' latest sample. */
function sampleOperation(_ctx, n) {
  const series = `s${(n >> 1) % SERIES}`;
  const time = Math.floor(n / 10);
  if (n % 2 === 1) return { message: 'latest', payload: { series, at: time, lookback: 200 } };
  return { message: 'append', payload: { samples: [{ series, time, value: n }] } };
}

export default defineScenario({
  name: 'many-operations',
  question: 'What does an operation take when there are many?',
  params: {
    engine: choice<'lsm' | 'btree' | 'time-series'>('lsm', ['lsm', 'btree', 'time-series']),
    operations: count(10_000, { min: 1 }),
    keys: count(10_000, { min: 1 }),
  },
  duration: ({ operations }) => operations * us(100) + s(5),
  recovery: false,
  build({ world, params }) {
    const workload = openLoop({ gap: us(100), operations: params.operations });
    const disk = { fsync: constant(us(100)) };
    if (params.engine === 'time-series') {
      // Samples are this engine's keys, so set the retention to the time in which that many arrive.
      const retention = ms(Math.max(200, Math.ceil(params.keys / 5)));
      const series = timeSeriesStore({ engine: timeSeries({ interval: '200ms', retention }), rowTime: 0 });
      const store = world.node('store', { actor: series, disk });
      world.node('app', {
        actor: client({ target: store, workload, record: false, operation: sampleOperation }),
      });
      return { store };
    }
    const engine = (params.engine === 'lsm' ? lsm() : btree()) as unknown as StorageEngine<EngineState>;
    const store = world.node('store', {
      actor: engineStore({ engine, rowTime: 0 }),
      disk,
    }) as NodeRef<KvProtocol>;
    world.node('app', {
      actor: client({ target: store, workload, record: false, ...kvOperations({ keys: params.keys, readShare: 0.5 }) }),
    });
    return { store };
  },
  checks: ({ store }) => [
    sometimes(
      'something was written',
      (view) => ['put', 'append'].some((name) => view.metrics.counter(store.id, name).value > 0),
      { roles: ['store'] },
    ),
  ],
  expect: holds(),
});

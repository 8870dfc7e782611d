/** One machine's clock is temporarily ahead, and its samples make those of all other machines look too old. */
import {
  always,
  clockStep,
  holds,
  noAcknowledgedWriteLost,
  s,
  sometimes,
  span,
  violates,
  type Check,
  type Duration,
  type Micros,
  type NodeRef,
  type WorldBuilder,
} from '../sim/index.ts';
import {
  client,
  openLoop,
  sampleKey,
  sampleRows,
  timeSeries,
  timeSeriesStore,
  type EngineStoreState,
  type RejectedSample,
  type TimeSeriesProtocol,
  type TimeSeriesState,
} from '../models/index.ts';
import { RECOVERABLE_FAULTS, EXCEPT_BANDWIDTH, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Measured {
  readonly machines: readonly NodeRef[];
  readonly store: NodeRef<TimeSeriesProtocol>;
}

/**
 * The timestamp of a sample when the clock reads 0. It keeps timestamps positive if a clock steps back to before the
 * start of the run.
 */
const EPOCH = 3_600_000;

/**
 * Adds `store` and the machines m1 to m4, which each send a sample every 20 ms. Blocks are short so that crashes
 * interrupt their writes.
 */
function measured(
  { world, duration }: { readonly world: WorldBuilder; readonly duration: Micros },
  outOfOrder: Duration,
): Measured {
  // Without a window, samples must arrive in order, so a machine sends them on one connection. With a window, each
  // request has its own connection, as with HTTP/1.1, and does not wait for the retransmission of an earlier one.
  world.links({ transport: 'stream', connections: outOfOrder === 0 ? 'multiplexed' : 'pooled' });
  const engine = timeSeries({ interval: '1s', retention: '10m', outOfOrder });
  const store = world.node('store', { actor: timeSeriesStore({ engine, epoch: EPOCH }) });
  const actor = client<TimeSeriesProtocol>({
    target: store,
    workload: openLoop({ gap: '20ms', until: duration - s(1) }),
    timeout: s(2),
    operation(ctx, n) {
      const sample = { series: ctx.self.id, time: EPOCH + Math.floor(ctx.clock.wall / 1_000), value: n };
      const input = [sampleKey(sample.series, sample.time), sample.value];
      return { message: 'append', payload: { samples: [sample] }, f: 'write', key: sample.series, input };
    },
    outcome(reply) {
      const [refused] = (reply as { readonly refused: readonly RejectedSample[] }).refused;
      return refused === undefined ? { outcome: 'ok' } : { outcome: 'fail', output: refused.code };
    },
  });
  const machines = world.refs<Record<never, never>>('m', 4);
  for (const ref of machines) world.node(ref, { actor });
  return { machines, store };
}

const NONE_LATE = 'no sample is rejected as too old';

const checks = ({ store }: Measured): readonly Check[] => [
  always(
    NONE_LATE,
    (view) => {
      if (view.metrics.counter(store.id, 'late-sample').value === 0) return true;
      const newest = view.state<EngineStoreState<TimeSeriesState>>(store)?.engine.newest;
      return `${store.id} rejected a sample that is too far behind the newest one of any series, at ${newest}`;
    },
    { roles: ['store'] },
  ),
  noAcknowledgedWriteLost({
    survivors: (view) => {
      const engine = view.state<EngineStoreState<TimeSeriesState>>(store)?.engine;
      return engine === undefined || engine.refused !== undefined ? undefined : sampleRows(engine);
    },
  }),
  sometimes(
    'a block is written',
    (view) => (view.state<EngineStoreState<TimeSeriesState>>(store)?.engine.blocks.length ?? 0) > 0,
    {
      roles: ['store'],
    },
  ),
];

const design = defineVariants({
  tags: ['observability', 'time-series database', 'clock skew', 'out-of-order samples', 'Prometheus'],
  seed: 'late-samples',
  params: { ahead: span('8s', "how far m1's clock is ahead") },
  duration: s(14),
  recovery: s(2),
  build: ({ world, duration }, { outOfOrder }: { readonly outOfOrder: Duration }) =>
    measured({ world, duration }, outOfOrder),
  faults: ({ machines: [m1], params }) =>
    m1 === undefined ? [] : [clockStep({ node: m1, at: s(3), for: s(2), by: params.ahead })],
  checks,
  // The store has the only copy of the data, so it always restarts with its disk.
  nemesis: healingNemesis({ roles: { store: RECOVERABLE_FAULTS }, families: EXCEPT_BANDWIDTH, quietAfter: s(6) }),
});

export default linkFixes([
  design({
    name: 'out-of-order-samples',
    title: 'Samples rejected after clock skew',
    question: "Does a time-series database keep accepting samples after one machine's clock has been ahead?",
    explanation:
      "Like Prometheus by default, the store rejects samples that are much older than the newest one of any series. One machine's clock is briefly ahead, so correct samples look too old until real time has caught up.",
    fixedBy: ['out-of-order-samples-window'],
    with: { outOfOrder: 0 },
    expect: violates(NONE_LATE, { also: ['goodput recovers'] }),
  }),
  design({
    name: 'out-of-order-samples-window',
    title: 'Out-of-order window for samples',
    question: 'Are all samples accepted when the out-of-order window is longer than the clock skew?',
    explanation:
      'The store accepts samples that are up to two minutes older than its newest one. That is longer than the clock skew, so a sample from the future does not make the others too old.',
    with: { outOfOrder: '2m' },
    expect: holds(),
  }),
]);

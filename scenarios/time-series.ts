/** A time-series database receives surplus data: retried samples, and one series for each value of a label. */
import { always, fullJitter, holds, loss, ms, s, sometimes, exactlyOnce, violates } from '../sim/index.ts';
import type { Check, Micros, NodeRef, RunView } from '../sim/index.ts';
import { client, openLoop, sampleRows, timeSeries, timeSeriesStore } from '../models/index.ts';
import type {
  ClientOptions,
  EngineStoreState,
  RejectedSample,
  TimeSeriesProtocol,
  TimeSeriesState,
} from '../models/index.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

/**
 * The timestamp of a sample when the clock reads 0. It keeps timestamps positive if a clock steps back to before the
 * start of the run.
 */
const EPOCH = 3_600_000;
/** The number of series that fit in the store's memory. */
const ROOM = 20;

const ONCE = 'each measurement is stored once';
const FITS = 'the series fit into memory';

/**
 * Configures a client whose samples have their sequence number as their value. Every fourth sample has a request ID in
 * its label.
 */
const measuring = (target: NodeRef<TimeSeriesProtocol>, until: Micros): ClientOptions<TimeSeriesProtocol> => ({
  target,
  workload: openLoop({ gap: '40ms', until }),
  timeout: ms(200),
  retry: fullJitter({ attempts: 4, base: ms(50), cap: ms(200) }),
  operation(ctx, n) {
    const series = n % 4 === 3 ? `latency{request=${n}}` : 'load';
    const samples = [{ series, time: EPOCH + Math.floor(ctx.clock.wall / 1_000), value: n }];
    return { message: 'append', payload: { samples }, f: 'measure', key: series, input: String(n) };
  },
  outcome(reply) {
    const [refused] = (reply as { readonly refused: readonly RejectedSample[] }).refused;
    return refused === undefined ? { outcome: 'ok' } : { outcome: 'fail', output: refused.code };
  },
});

function checks({ store }: { readonly store: NodeRef }): readonly Check[] {
  const held = (view: RunView): TimeSeriesState | undefined =>
    view.state<EngineStoreState<TimeSeriesState>>(store)?.engine;
  return [
    exactlyOnce({
      name: ONCE,
      f: 'measure',
      effects(view) {
        const engine = held(view);
        return engine && sampleRows(engine).map(([, value]) => String(value));
      },
    }),
    always(
      FITS,
      (view) => {
        const head = held(view)?.head;
        if (head === undefined || head.size <= ROOM) return true;
        return `"${[...head.keys()].at(-1)}" is one series too many`;
      },
      { roles: ['store'] },
    ),
    sometimes('the label fills the memory', (view) => held(view)?.head.size === ROOM, { roles: ['store'] }),
  ];
}

const design = defineVariants({
  tags: ['observability', 'time-series database', 'cardinality', 'deduplication', 'exactly-once'],
  seed: 'surplus-samples',
  duration: s(12),
  recovery: s(2),
  build(
    { world, duration },
    { mostSeries = ROOM, ...own }: { readonly mostSeries?: number; readonly stampedBy?: 'store' },
  ) {
    const engine = timeSeries({ outOfOrder: '2m', maxSeries: mostSeries });
    const store = world.node('store', { actor: timeSeriesStore({ engine, epoch: EPOCH, ...own }) });
    return { store, machine: world.node('machine', { actor: client(measuring(store, duration - s(1))) }) };
  },
  faults: ({ store, machine }) => [loss({ from: store, to: machine, at: s(2), for: s(3), probability: 0.3 })],
  checks,
  nemesis: healingNemesis({ roles: { store: RECOVERABLE_FAULTS, client: CLIENT_FAULTS }, quietAfter: s(6) }),
});

export default linkFixes([
  design({
    name: 'time-series-duplicate-samples',
    title: 'Samples timestamped by the server',
    question: 'Is each sample stored once when the database assigns the timestamps and clients retry?',
    explanation:
      'The database gives each sample a timestamp when it arrives. When a response is lost, the retried sample gets a different timestamp, so it is stored a second time.',
    fixedBy: ['time-series-series-limit'],
    with: { stampedBy: 'store' },
    expect: violates(ONCE),
  }),
  design({
    name: 'time-series-high-cardinality',
    title: 'Unbounded series cardinality',
    question: 'Does a time-series database without a series limit run out of memory when a label holds request IDs?',
    explanation:
      'A label holds request IDs, so each request creates a new time series. Each series uses memory however few samples it has, and nothing limits their number.',
    fixedBy: ['time-series-series-limit'],
    with: { mostSeries: Infinity },
    expect: violates(FITS),
  }),
  design({
    name: 'time-series-series-limit',
    title: 'Source timestamps and a series limit',
    question: 'Do source timestamps and a series limit prevent duplicate samples and a cardinality explosion?',
    explanation:
      'The source assigns the timestamps, so a duplicate is detected by its series and timestamp. New series are rejected at a limit, and existing ones are unaffected.',
    expect: holds(),
  }),
]);

/** A time-series store gets more than was measured: samples that are sent again, and a series for each value of a label. */
import { always, fullJitter, holds, loss, ms, s, sometimes, exactlyOnce, violates } from '../sim/index.ts';
import type { Check, Micros, NodeRef, RunView } from '../sim/index.ts';
import { client, openLoop, sampleRows, timeSeries, timeSeriesStore } from '../models/index.ts';
import type {
  ClientOptions,
  EngineStoreState,
  RefusedAppend,
  TimeSeriesProtocol,
  TimeSeriesState,
} from '../models/index.ts';
import { ALL_THAT_HEALS, COMES_BACK, STAYS_UP } from './worlds/claims.ts';
import { sharing } from './worlds/sharing.ts';

/** A clock that is set back behind the start of the run still reads a time. */
const EPOCH = 3_600_000;
/** Series that the store's memory has room for. */
const ROOM = 20;

const ONCE = 'each measurement is stored once';
const FITS = 'the series fit into memory';

/** Each measurement has its number as its value. Every fourth one has a request's id in its label. */
const measuring = (target: NodeRef<TimeSeriesProtocol>, until: Micros): ClientOptions<TimeSeriesProtocol> => ({
  target,
  workload: openLoop({ gap: '40ms', until }),
  deadline: ms(200),
  retry: fullJitter({ attempts: 4, base: ms(50), cap: ms(200) }),
  operation(ctx, n) {
    const series = n % 4 === 3 ? `latency{request=${n}}` : 'load';
    const samples = [{ series, time: EPOCH + Math.floor(ctx.clock.wall / 1_000), value: n }];
    return { message: 'append', payload: { samples }, f: 'measure', key: series, input: String(n) };
  },
  outcome(reply) {
    const [refused] = (reply as { readonly refused: readonly RefusedAppend[] }).refused;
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
    always(FITS, (view) => (held(view)?.head.size ?? 0) <= ROOM, { roles: ['store'] }),
    sometimes('the label fills the memory', (view) => held(view)?.head.size === ROOM, { roles: ['store'] }),
  ];
}

const design = sharing({
  seed: 'surplus-samples',
  duration: s(12),
  recovery: s(2),
  build(
    { world, duration },
    { mostSeries = ROOM, ...own }: { readonly mostSeries?: number; readonly stampedBy?: 'store' },
  ) {
    const engine = timeSeries({ outOfOrder: '2m', mostSeries });
    const store = world.node('store', { actor: timeSeriesStore({ engine, epoch: EPOCH, ...own }) });
    return { store, machine: world.node('machine', { actor: client(measuring(store, duration - s(1))) }) };
  },
  faults: ({ store, machine }) => [loss({ from: store, to: machine, at: s(2), for: s(3), probability: 0.3 })],
  checks,
  nemesis: { profiles: ALL_THAT_HEALS, limits: { roles: { store: COMES_BACK, client: STAYS_UP }, quietAfter: s(6) } },
});

export default [
  // The answer is lost, the sample comes again, and has another time.
  design({
    name: 'surplus-samples',
    question: 'Is each measurement stored once when the store gives samples their times?',
    with: { stampedBy: 'store' },
    expect: violates(ONCE),
  }),
  // A series costs memory however few samples it has.
  design({
    name: 'surplus-samples-label',
    question: 'Does a time-series store without a limit on series bear a label that has a value for each request?',
    with: { mostSeries: Infinity },
    expect: violates(FITS),
  }),
  // A repeat is known by its series and time. New series are refused, and those that there are go on.
  design({
    name: 'surplus-samples-refused',
    question: 'Do times from the source and a limit on series keep out what is too much?',
    with: {},
    expect: holds(),
  }),
];

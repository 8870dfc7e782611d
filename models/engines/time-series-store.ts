/**
 * A single-node time-series database. Sources append samples with timestamps from their own clocks, and clients query
 * ranges, counter increases and summaries.
 *
 * Each sample in a batch is accepted or rejected separately, and the response lists the rejected ones. The guarantees
 * are those of `engineStore`: with `fsync` set to `always` or `group`, an accepted sample survives every crash. Appends
 * are idempotent.
 *
 * One sample from the future would make all later samples late, so the store rejects samples that are more than
 * `maxAhead` ahead of its own clock.
 */
import {
  checkOptions,
  defineModel,
  numberWithin,
  oneOf,
  parseDuration,
  type Actor,
  type Duration,
  type OptionFields,
} from '../../sim/internal.ts';
import { NO_COMMITS } from './engine-commit.ts';
import { costsOf } from './engine-costs.ts';
import type { EngineChange, EngineDisk } from './engine.ts';
import { EMPTY_DISK, EngineServer, type EngineStoreOptions, type EngineStoreState } from './engine-store.ts';
import type { SampleRefusal } from './time-series-admission.ts';
import type { Sample } from './time-series-chunk.ts';
import { sampleKey } from './time-series-key.ts';
import { counterIncrease, downsample, type RateWindow, type SampleSummary } from './time-series-query.ts';
import { readSamples, timeSeries, type TimeSeriesEngine } from './time-series.ts';
import type { TimeRange, TimeSeriesState } from './time-series-state.ts';

/** A sample as a source sends it. The time is in milliseconds. */
export interface SourceSample {
  readonly series: string;
  readonly time: number;
  readonly value: number;
}

/** A sample that the store rejected, with the reason. */
export interface RejectedSample extends SourceSample {
  readonly code: SampleRefusal['code'] | 'future-sample';
  readonly message: string;
}

interface SeriesRange extends TimeRange {
  readonly series: string;
}

/** The messages of a time-series store. */
export interface TimeSeriesProtocol {
  /** Appends samples. Every sample that the response does not list was accepted. */
  append(payload: { readonly samples: readonly SourceSample[] }): { readonly refused: readonly RejectedSample[] };
  /** Returns the samples from `from` (inclusive) to `before` (exclusive), in time order. */
  range(payload: SeriesRange): { readonly samples: readonly Sample[] };
  /**
   * Returns the newest sample up to `at`, or null if it is at least `lookback` milliseconds old, so that a stale series
   * stops reporting. `lookback` defaults to 5 minutes, as in Prometheus.
   */
  latest(payload: { readonly series: string; readonly at: number; readonly lookback?: number }): {
    readonly sample: Sample | null;
  };
  /** Returns the increase of a counter (see `counterIncrease`), or null if there are fewer than two samples. */
  increase(payload: { readonly series: string } & RateWindow): { readonly value: number | null };
  /** Returns the range downsampled to one summary per `step` milliseconds. */
  summaries(payload: SeriesRange & { readonly step: number }): { readonly summaries: readonly SampleSummary[] };
  health(payload: Record<never, never>): { readonly ok: true };
}

type Committed = Pick<
  EngineStoreOptions<TimeSeriesState>,
  'fsync' | 'groupDelay' | 'siblings' | 'every' | 'afterFailedSync' | 'serviceTime' | 'rowTime' | 'slowBy' | 'role'
>;

export interface TimeSeriesStoreOptions extends Committed {
  /**
   * The storage engine.
   * @defaultValue `timeSeries()`
   */
  readonly engine?: TimeSeriesEngine;
  /**
   * The maximum time by which a sample may be ahead of this node's clock.
   * @defaultValue `'10m'`, as in Prometheus.
   */
  readonly maxAhead?: Duration;
  /**
   * The timestamp that corresponds to clock time 0, in milliseconds. A positive epoch allows clocks to be set back
   * before the start of the run.
   * @defaultValue `0`
   */
  readonly epoch?: number;
  /**
   * The clock that timestamps a sample. With `store`, as in InfluxDB for points without a timestamp, a retried sample
   * is stored twice.
   * @defaultValue `'source'`
   */
  readonly stampedBy?: 'source' | 'store';
}

const TIME_SERIES_STORE_OPTIONS: OptionFields<TimeSeriesStoreOptions> = {
  engine: true,
  maxAhead: true,
  epoch: true,
  stampedBy: true,
  fsync: true,
  groupDelay: true,
  siblings: true,
  every: true,
  afterFailedSync: true,
  serviceTime: true,
  rowTime: true,
  slowBy: true,
  role: true,
};

const LOOKBACK = 300_000;
/** The store logs when it moves a timestamp by at least this many ms. */
const NOTED_DELAY = 100;

/**
 * Creates a single-node time-series database that ingests samples and answers range, rate and downsampling queries.
 *
 * Counters: `append`, `range`, `latest`, `increase`, `summaries`, and one for each rejection code. Histogram:
 * `write stall`, in µs.
 */
export function timeSeriesStore(
  options: TimeSeriesStoreOptions = {},
): Actor<EngineStoreState<TimeSeriesState>, TimeSeriesProtocol> {
  checkOptions(options, TIME_SERIES_STORE_OPTIONS, 'timeSeriesStore');
  const { engine = timeSeries(), maxAhead = '10m', epoch = 0, stampedBy = 'source', ...others } = options;
  const stamps = oneOf(stampedBy, ['source', 'store'], 'timeSeriesStore.stampedBy') === 'store';
  const latest =
    parseDuration(maxAhead, 'timeSeriesStore.maxAhead') / 1_000 +
    numberWithin(epoch, 'timeSeriesStore.epoch', { min: 0 });
  const store = new EngineServer<TimeSeriesState>({ ...others, engine }, 'timeSeriesStore');
  const fresh = (disk: Pick<EngineDisk, 'read' | 'log' | 'damage'>): EngineStoreState<TimeSeriesState> => ({
    ...NO_COMMITS,
    engine: engine.recovered(disk),
    ready: false,
    asked: 0,
  });
  return defineModel<EngineStoreState<TimeSeriesState>, TimeSeriesProtocol>({
    role: options.role ?? 'store',
    init: () => fresh(EMPTY_DISK),
    recover: fresh,
    start: (_state, ctx) => store.start(ctx),
    figures: (state, end) => costsOf(engine, state?.engine, end),
    on: { health: () => ({ ok: true }) },
    flows: {
      append: ({ samples }, ctx) =>
        store.write('append', ctx, (host) => {
          const now = latest + ctx.clock.wall / 1_000;
          const refused: RejectedSample[] = [];
          const arrival = Math.floor(epoch + ctx.clock.wall / 1_000);
          const delayed = stamps ? samples.find(({ time }) => arrival - time >= NOTED_DELAY) : undefined;
          if (delayed !== undefined)
            ctx.note(`stores the sample ${delayed.value} under its arrival time ${arrival}, not under ${delayed.time}`);
          const timed = stamps ? samples.map((sample) => ({ ...sample, time: arrival })) : samples;
          const present = timed.filter((sample) => {
            const refusal = misplaced(sample, now);
            if (refusal !== undefined) refused.push({ ...sample, ...refusal });
            return refusal === undefined;
          });
          const changes = present.map(({ series, time, value }): EngineChange => [sampleKey(series, time), value]);
          const verdicts = engine.judged(host, changes);
          for (const [i, verdict] of verdicts.entries())
            if (typeof verdict === 'object') refused.push({ ...(present[i] as SourceSample), ...verdict });
          for (const { code } of refused) ctx.count(code);
          return { reply: { refused }, changes: changes.filter((_, i) => verdicts[i] === 'taken') };
        }),
      range: ({ series, ...range }, ctx) =>
        store.read('range', ctx, (host) => ({ samples: readSamples(host, series, range) })),
      latest: ({ series, at, lookback = LOOKBACK }, ctx) =>
        store.read('latest', ctx, (host) => ({
          sample: readSamples(host, series, { from: at - lookback + 1, before: at + 1 }).at(-1) ?? null,
        })),
      increase: ({ series, from, to }, ctx) =>
        store.read('increase', ctx, (host) => {
          const samples = readSamples(host, series, { from, before: to + 1 });
          return { value: counterIncrease(samples, { from, to }) ?? null };
        }),
      summaries: ({ series, step, ...range }, ctx) =>
        store.read('summaries', ctx, (host) => ({ summaries: downsample(readSamples(host, series, range), step) })),
    },
  });
}

/**
 * Returns the rejection for a timestamp that is negative or in the future. It does not throw, because clock skew is not
 * a programming error.
 */
function misplaced(
  { series, time }: SourceSample,
  latest: number,
): Pick<RejectedSample, 'code' | 'message'> | undefined {
  const place = `${JSON.stringify(series)} at ${time}`;
  if (time < 0)
    return { code: 'late-sample', message: `${place} is before time 0: set \`epoch\` to allow clocks to be set back` };
  if (!(time > latest)) return undefined;
  const message = `${place} is in the future: this node accepts samples up to ${Math.floor(latest)}`;
  return { code: 'future-sample', message };
}

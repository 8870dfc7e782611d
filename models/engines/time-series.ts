/**
 * A time-series storage engine (Prometheus' TSDB; Pelkonen et al., "Gorilla", VLDB 2015). It is a sorted map from a
 * series and a timestamp to a double. Samples go to a WAL and an in-memory head. When the head spans one and a half
 * intervals, its oldest interval is encoded as one chunk per series and written to a block. Blocks are merged, and
 * deleted once all their samples have expired. Retention uses sample timestamps, not a clock.
 *
 * Writing the same sample again changes nothing, so a client may safely retry. A late sample is rejected unless
 * `outOfOrder` allows it. In that case it stays in the head until the next cut and is then merged into its block.
 *
 * As in lsm.ts, the manifest only refers to durable files. After a crash at any point, the blocks and the WAL together
 * hold all durable data.
 *
 * Not modelled: a label index (a series is one string), staleness markers, and stored downsampling
 * (time-series-query.ts downsamples per query).
 */
import {
  checkOptions,
  ConfigError,
  durationText,
  ms,
  NEVER,
  type Micros,
  numberWithin,
  oneOf,
  parseDuration,
  reject,
  wholeNumber,
  type Duration,
  type OptionFields,
} from '../../sim/internal.ts';
import {
  removeEach,
  scanned,
  type EngineChange,
  type EngineMetrics,
  type EngineHost,
  type EngineRow,
  type ScanRange,
  type StorageEngine,
} from './engine.ts';
import { Admission, type SampleVerdict } from './time-series-admission.ts';
import { blockRanges, samplesIn } from './time-series-blocks.ts';
import type { Sample } from './time-series-chunk.ts';
import { sampleChange, sampleKey, sampleOf } from './time-series-key.ts';
import { recovered, settle } from './time-series-recovery.ts';
import {
  applyChange,
  lookUpSample,
  samplesWithin,
  seriesIn,
  type TimeRange,
  type TimeSeriesSettings,
  type TimeSeriesState,
} from './time-series-state.ts';
import { dueWork, isCutDue } from './time-series-background.ts';
import { appendToLog, checkRecovery, logged, type LogRecovery } from './write-ahead-log.ts';

export interface TimeSeriesOptions {
  /**
   * The time range of a chunk and of a new block, in whole milliseconds up to 2^31.
   * @defaultValue `'2h'`
   */
  readonly interval?: Duration;
  /**
   * The retention period. A block is deleted when it ends at least this long before the end of the newest block.
   * @defaultValue `'360h'` (15 days)
   */
  readonly retention?: Duration;
  /**
   * The maximum total size of the blocks, in bytes. Beyond that, the oldest blocks are deleted.
   * @defaultValue No limit.
   */
  readonly keepBytes?: number;
  /**
   * How far an out-of-order sample may lag behind the newest sample of all series. At most `retention`.
   *
   * A sample is out of order if it is older than the newest sample of its series, or more than half an interval older
   * than the newest sample overall. One fast clock can therefore cause all other sources to be rejected, so this window
   * should cover clock skew and message delay.
   * @defaultValue `0`
   */
  readonly outOfOrder?: Duration;
  /**
   * The handling of a different value for an existing sample.
   * @defaultValue `'refuse'`
   */
  readonly duplicates?: 'refuse' | 'replace';
  /**
   * The maximum number of series in memory, which protects against a cardinality explosion. Beyond that, new series are
   * rejected. A series stops counting once all its samples are in blocks.
   * @defaultValue `150_000`
   */
  readonly maxSeries?: number;
  /**
   * The recovery mode for a damaged WAL.
   * @defaultValue `'point-in-time'`
   */
  readonly recovery?: LogRecovery;
}

const TIME_SERIES_OPTIONS: OptionFields<TimeSeriesOptions> = {
  interval: true,
  retention: true,
  keepBytes: true,
  outOfOrder: true,
  duplicates: true,
  maxSeries: true,
  recovery: true,
};

type Host = EngineHost<TimeSeriesState>;

/** A storage engine for samples, as returned by `timeSeries`. */
export interface TimeSeriesEngine extends StorageEngine<TimeSeriesState> {
  /** Validates changes without applying them. Each verdict assumes that the earlier accepted changes were applied. */
  judged(host: Host, changes: readonly EngineChange[]): readonly SampleVerdict[];
}

/**
 * Creates a time-series storage engine after Prometheus' TSDB, with a WAL, compressed blocks and retention. Its keys
 * come from `sampleKey`, and its values are numbers.
 *
 * @throws ConfigError if an option is invalid.
 */
export function timeSeries(options: TimeSeriesOptions = {}): TimeSeriesEngine {
  const settings = settingsFrom(options);
  const engine: TimeSeriesEngine = {
    name: 'time-series',
    recovered: (disk) => recovered(disk, settings),
    settle,
    get: (host, key) => {
      const [series, time] = sampleOf(key) ?? [];
      if (series === undefined || time === undefined) return undefined;
      const { value, read } = lookUpSample(host.state, series, time);
      host.update((state) => {
        state.work.gets++;
        state.reads += read;
      });
      return value;
    },
    judged: (host, changes) => evaluated(host, changes, settings),
    write: (host, changes) => {
      const verdicts = evaluated(host, changes, settings);
      for (const verdict of verdicts) if (typeof verdict === 'object') throw reject(verdict.code, verdict.message);
      const taken = changes.filter((_, i) => verdicts[i] === 'taken');
      if (taken.length === 0) return;
      host.update((state) => {
        appendToLog(host.disk, state.log, logged(taken));
        for (const [key, value] of taken) applyChange(state, sampleChange(key, value));
        state.work.put += taken.length;
      });
    },
    scan: ({ state }, range) => sampleRows(state, range),
    snapshot: ({ state }) => {
      const { frozen, blocks } = state;
      const head = new Map(
        [...state.head].map(([name, { last, samples }]) => [name, { last, samples: new Map(samples) }]),
      );
      const then = { head, frozen, blocks };
      return {
        get: (key) => lookUpSample(then, ...(sampleOf(key) ?? ['', -1])).value,
        scan: (range) => sampleRows(then, range),
      };
    },
    due: (host) => dueWork(host, settings),
    pressure: (state) => (state.frozen !== undefined && isCutDue(state, settings) ? 'stop' : 'none'),
    figures,
    removeRange: (host, range) => removeEach(engine, host, range),
  };
  return engine;
}

function evaluated(
  host: Host,
  changes: readonly EngineChange[],
  settings: TimeSeriesSettings,
): readonly SampleVerdict[] {
  const admission = new Admission(host.state, settings);
  const verdicts = changes.map((change) => admission.judge(sampleChange(...change)));
  const { read } = admission;
  if (read > 0) host.update((state) => void (state.reads += read));
  return verdicts;
}

/** Returns the samples of a series in time order, and counts the read. */
export function readSamples(host: Host, series: string, range?: TimeRange): readonly Sample[] {
  const { samples, read } = samplesWithin(host.state, series, range);
  host.update((state) => {
    state.work.gets++;
    state.reads += read;
  });
  return samples;
}

function settingsFrom(options: TimeSeriesOptions): TimeSeriesSettings {
  checkOptions(options, TIME_SERIES_OPTIONS, 'timeSeries');
  const { keepBytes = Infinity, duplicates = 'refuse', maxSeries = 150_000, recovery = 'point-in-time' } = options;
  const interval = milliseconds(options.interval ?? '2h', 'timeSeries.interval', [ms(1), ms(2 ** 31)]);
  const retention = milliseconds(options.retention ?? '360h', 'timeSeries.retention', [ms(interval)]);
  return {
    interval,
    ranges: blockRanges({ interval, retention }),
    retention,
    keepBytes: numberWithin(keepBytes, 'timeSeries.keepBytes', { above: 0, max: Infinity }),
    outOfOrder: milliseconds(options.outOfOrder ?? 0, 'timeSeries.outOfOrder', [0, ms(retention)]),
    duplicates: oneOf(duplicates, ['refuse', 'replace'], 'timeSeries.duplicates'),
    maxSeries: wholeNumber(maxSeries, 'timeSeries.maxSeries', { max: Infinity }),
    recovery: checkRecovery(recovery, 'timeSeries.recovery'),
  };
}

/** Parses a duration as integer milliseconds, the unit of sample timestamps. */
function milliseconds(
  value: Duration,
  field: string,
  [least, most = NEVER]: readonly [least: Micros, most?: Micros],
): number {
  const time = parseDuration(value, field);
  if (time % 1_000 === 0 && time >= least && time <= most) return time / 1_000;
  const end = most === NEVER ? ' on' : ` to ${durationText(most)}`;
  throw new ConfigError(field, value, `a duration in whole milliseconds from ${durationText(least)}${end}`);
}

type Stored = Parameters<typeof seriesIn>[0];

/** Returns the samples of a time-series engine as rows in key order, optionally limited to a range. */
export function sampleRows(state: Stored, range: ScanRange = {}): readonly EngineRow[] {
  const { from, before } = range;
  const rows: EngineRow[] = [];
  for (const series of seriesIn(state)) {
    if (before !== undefined && sampleKey(series, 0) >= before) continue;
    if (from !== undefined && sampleKey(series, Number.MAX_SAFE_INTEGER) < from) continue;
    for (const [time, value] of samplesWithin(state, series).samples) rows.push([sampleKey(series, time), value]);
  }
  return scanned(rows, range);
}

function figures({ state }: Host): EngineMetrics {
  const { put, written, gets } = state.work;
  const heads = [...state.head.values(), ...(state.frozen?.values() ?? [])];
  const logged = heads.reduce((sum, { samples }) => sum + samples.size, 0);
  const stored = state.blocks.reduce((sum, block) => sum + samplesIn(block), logged);
  return {
    writeAmplification: written / Math.max(1, put),
    readAmplification: state.reads / Math.max(1, gets),
    spaceAmplification: stored / Math.max(1, sampleRows(state).length),
  };
}

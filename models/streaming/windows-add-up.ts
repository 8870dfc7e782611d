/** Checks that the result table at the end of a run matches a batch computation over all events. */
import { checkOptions, oneOf, parseDuration, s, viewMatchesLog, withPending } from '../../sim/index.ts';
import type { Check, Duration, Micros, NodeRef, OptionFields, RunView } from '../../sim/index.ts';
import type { EventSourceState } from './event-source.ts';
import type { Aggregate } from './keyed-windows.ts';
import { earliestUnpublished, publishedWatermark } from './published-watermark.ts';
import type { ResultSinkState } from './result-sink.ts';
import { windowResults, type WindowResult } from './window-results.ts';
import { windowsAt, type TimeWindow, type Windowing } from './windowing.ts';

export interface WindowsAddUpOptions {
  /** The name of the check. */
  readonly name: string;
  /** The `eventSource` nodes. */
  readonly sources: readonly NodeRef[];
  /** The `resultSink` node. */
  readonly sink: NodeRef;
  /** The window definition that the workers use. */
  readonly windowing: Windowing;
  /**
   * The nodes of the window workers. With them, the events of windows that are still open or unpublished at the end
   * count as pending.
   * @defaultValue Such windows count as missing.
   */
  readonly workers?: readonly NodeRef[];
  /**
   * The `lateness` of the workers.
   * @defaultValue `0`
   */
  readonly lateness?: Duration;
  /**
   * The aggregate function that the workers use.
   * @defaultValue `'sum'`
   */
  readonly aggregate?: Aggregate;
  /**
   * Whether an event that the workers reported as too late is `excused` or counts as `missing`.
   * @defaultValue `'excused'`
   */
  readonly late?: 'excused' | 'missing';
}

const OPTIONS: OptionFields<WindowsAddUpOptions> = {
  name: 'the name of the check',
  sources: 'a list of event sources',
  sink: 'a resultSink node',
  windowing: 'the result of tumblingWindows, slidingWindows or sessionWindows',
  workers: true,
  lateness: true,
  aggregate: true,
  late: true,
};

/**
 * Checks exactly-once stream processing: every window result in the sink must equal the aggregate of the events in the
 * sources.
 *
 * @throws ConfigError if an option is invalid.
 */
export function windowsAddUp(options: WindowsAddUpOptions): Check {
  checkOptions(options, OPTIONS, 'windowsAddUp');
  oneOf(options.late ?? 'excused', ['excused', 'missing'], 'windowsAddUp.late');
  const lateness = parseDuration(options.lateness ?? 0, 'windowsAddUp.lateness');
  const { workers, sources, sink, windowing } = options;
  const whole = compareWindows(options, Infinity);
  if (workers === undefined) return whole;
  return {
    ...whole,
    begin: (view) => ({
      finish() {
        const complete = whole.begin(view).finish();
        if (complete.status !== 'violated') return complete;
        const pipeline = { sources, sink, workers };
        const finalUntil = Math.min(publishedWatermark(view, pipeline) - lateness, earliestUnpublished(view, pipeline));
        const verdict = compareWindows(options, finalUntil).begin(view).finish();
        if (verdict.status === 'violated') return verdict;
        const events = eventsOf(view, options);
        const pending = events.filter(({ time }) =>
          windowsAt(windowing, time).some(({ end }) => end > finalUntil),
        ).length;
        return withPending(verdict, { pending, done: events.length, isKnown: true });
      },
    }),
  };
}

/** Compares the windows that end by `finalUntil`, and later ones that the table has counted more than once. */
function compareWindows(options: WindowsAddUpOptions, finalUntil: Micros): Check {
  const isFinal = ({ end }: TimeWindow): boolean => end <= finalUntil;
  return viewMatchesLog({
    name: options.name,
    view: 'table of windows',
    events: 'events',
    viewed: (view) => {
      const rows = view.state<ResultSinkState>(options.sink)?.rows;
      if (rows === undefined) return undefined;
      const table = new Map<string, number>();
      for (const row of rows.values()) if (isFinal(row) || row.answers > 1) enter(table, row);
      return table;
    },
    logged: (view) => expected(view, options)?.filter(isFinal),
    count: (view) =>
      eventsOf(view, options).filter(({ time }) => windowsAt(options.windowing, time).every(isFinal)).length,
    initial: () => new Map<string, number>(),
    apply: enter,
  });
}

const enter = (table: Map<string, number>, { key, start, value }: WindowResult): void =>
  void table.set(`${key} from ${start / s(1)} s`, value);

const eventsOf = (view: RunView, { sources }: WindowsAddUpOptions) =>
  sources
    .flatMap((source) => view.state<EventSourceState>(source)?.log ?? [])
    .flatMap((entry) => (entry.kind === 'event' ? [entry.event] : []));

function expected(view: RunView, options: WindowsAddUpOptions): readonly WindowResult[] | undefined {
  const { sources, sink, windowing, aggregate = 'sum', late = 'excused' } = options;
  const missed = view.state<ResultSinkState>(sink)?.missed;
  if (missed === undefined || sources.some((source) => view.state(source) === undefined)) return undefined;
  const excused = new Set(late === 'excused' ? missed.map(({ id, start }) => `${id} ${start}`) : []);
  const events = eventsOf(view, options);
  return windowResults({ windowing, aggregate }, events, ({ id }, { start }) => !excused.has(`${id} ${start}`));
}

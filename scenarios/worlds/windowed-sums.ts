/**
 * Devices send events that workers sum per key in one-second windows, while the workers crash. One device goes idle
 * partway through.
 */
import { crash, fullJitter, ms, s, sometimes } from '../../sim/index.ts';
import type { Check, Duration, Fault, NodeRef, RunView } from '../../sim/index.ts';
import {
  checkpointCoordinator,
  client,
  eventSource,
  openLoop,
  recordedEvents,
  resultSink,
  tumblingWindows,
  windowsAddUp,
  windowWorker,
  type EventSourceProtocol,
  type EventSourceState,
  type ResultSinkState,
  type WindowWorkerOptions,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS, healingNemesis, recoverable } from './tolerated-faults.ts';
import type { BuildContext } from './variants.ts';

export interface WindowedSums {
  readonly sources: readonly NodeRef<EventSourceProtocol>[];
  readonly workers: readonly NodeRef[];
  readonly sink: NodeRef;
  /** How long the workers keep a window after the watermark has passed it. */
  readonly lateness: Duration;
}

export interface WindowedSumsOptions extends Pick<WindowWorkerOptions, 'emit' | 'positions'>, BuildContext {
  /** Events per second from each device. */
  readonly rate: number;
  /**
   * Whether the watermark of an idle source advances with its clock.
   * @defaultValue `true`
   */
  readonly goesOn?: boolean;
}

/** Events stop this long before the end of the run, so that every window can be emitted. */
const LAST_EVENT = s(6);
const LATENESS = s(2);
export const WINDOWING = tumblingWindows(s(1));

export function windowedSums({ world, duration, rate, goesOn = true, ...own }: WindowedSumsOptions): WindowedSums {
  const source = eventSource(goesOn ? { idleAfter: ms(500) } : {});
  const sources = ['source1', 'source2'].map((name) => world.node(name, { actor: source }));
  world.node('coordinator', { actor: checkpointCoordinator({ sources }) });
  const sink = world.node('sink', { actor: resultSink({ workers: 2 }) });
  const workers = [1, 2].map((part) => {
    const actor = windowWorker({ sources, sink, windowing: WINDOWING, lateness: LATENESS, part, parts: 2, ...own });
    return world.node(`worker${part}`, { actor });
  });
  for (const [i, target] of sources.entries()) {
    const workload = openLoop({ rate, until: i === 0 ? duration - LAST_EVENT : s(4) });
    const retry = fullJitter({ attempts: 4, base: ms(50), cap: ms(500) });
    const actor = client({ ...recordedEvents({ keys: 6 }), target, workload, timeout: ms(300), retry });
    world.node(`device${i + 1}`, { actor });
  }
  return { sources, workers, sink, lateness: LATENESS };
}

/** Crashes a worker every 370 ms for four seconds, so that some crash falls between a result and its checkpoint. */
export const workerCrashes = ({ workers: [worker] }: WindowedSums): Fault[] =>
  worker === undefined
    ? []
    : Array.from({ length: 11 }, (_, i) => crash({ node: worker, at: s(3) + i * ms(370), for: ms(50) }));

export const WINDOW_TOTALS = "each window's total matches its events";

/** A source is silent if it has logged neither an event nor a watermark during this many checkpoints. */
const SILENT_CHECKPOINTS = 4;

function isSilent(view: RunView, source: NodeRef): boolean {
  const log = view.state<EventSourceState>(source)?.log ?? [];
  return log.length >= SILENT_CHECKPOINTS && log.slice(-SILENT_CHECKPOINTS).every(({ kind }) => kind === 'barrier');
}

/** A window that is open at the end is pending while all sources make progress. Behind a silent source it never closes, so it is missing. */
function windowsAreComplete({ sources, workers, sink, lateness }: WindowedSums): Check {
  const options = { name: WINDOW_TOTALS, sources, sink, windowing: WINDOWING };
  const strict = windowsAddUp(options);
  const withBacklog = windowsAddUp({ ...options, workers, lateness });
  return {
    ...strict,
    begin: (view) => ({
      finish: () => (sources.some((source) => isSilent(view, source)) ? strict : withBacklog).begin(view).finish(),
    }),
  };
}

export const windowedSumsChecks = (built: WindowedSums): readonly Check[] => [
  windowsAreComplete(built),
  sometimes('a window is emitted', (view) => (view.state<ResultSinkState>(built.sink)?.rows.size ?? 0) > 0, {
    roles: ['sink'],
  }),
];

/**
 * Sources have no clock faults: an idle source's watermark follows its clock, so a clock that steps back leaves the
 * last windows open.
 */
const KEEPS_TIME = RECOVERABLE_FAULTS.filter((family) => family !== 'clock');

/** No node is replicated, so each must restart with its disk. */
export const windowedSumsNemesis = healingNemesis({
  roles: {
    source: KEEPS_TIME,
    ...recoverable('worker', 'sink', 'coordinator'),
    client: CLIENT_FAULTS,
  },
});

/** Node's own `perf_hooks` and `performance`, on the machine's clock. */
import type { Task } from '../../os/base/event-loop.ts';
import { bindingOf } from '../realm/internals.ts';
import { lazyGlobal, type Feature, type Thread } from '../runtime/thread.ts';
import { timeHistograms } from '../realm/shared-modules.ts';

const CLASSES = ['', 'Entry', 'Mark', 'Measure', 'Observer', 'ObserverEntryList', 'ResourceTiming'];

interface Histogram {
  record(nanoseconds: number): void;
  add(other: Histogram): void;
}

interface PerformanceBinding {
  readonly constants: Readonly<Record<string, number>>;
  readonly milestones: Float64Array;
  readonly observerCounts: Uint32Array;
  readonly Histogram: new (lowest: number, highest: number, figures: number) => Histogram;
}

/** The times at which a thread started, in microseconds. */
interface Origin {
  readonly monotonic: number;
  readonly wall: number;
}

type Range = [lowest: number, highest: number, figures: number];

const DELAYS: Range = [1_000, Number.MAX_SAFE_INTEGER, 3];

/** Keeps the latest `count` chunks, each of `size` nanoseconds or records. The native class reads the host's clock. */
const slidingWindowClass = (thread: Thread, given: PerformanceBinding): unknown =>
  function SlidingWindowHistogram(...args: [...Range, count: number, isTimed: boolean, size: bigint]): object {
    const [lowest, highest, figures, count, isTimed, size] = args;
    const create = (): Histogram => new given.Histogram(lowest, highest, figures);
    const chunks = new Map<number, Histogram>();
    let start = thread.readClock();
    let records = 0;
    const rotate = (): number => {
      const latest = Math.floor((isTimed ? (thread.readClock() - start) * 1_000 : records - 1) / Number(size));
      for (const index of chunks.keys()) {
        if (index > latest - count) break;
        chunks.delete(index);
      }
      return latest;
    };
    return {
      record(value: number) {
        records++;
        const latest = rotate();
        if (!chunks.has(latest)) chunks.set(latest, create());
        chunks.get(latest)?.record(value);
      },
      snapshot() {
        rotate();
        const sum = create();
        for (const chunk of chunks.values()) sum.add(chunk);
        return sum;
      },
      reset() {
        chunks.clear();
        start = thread.readClock();
        records = 0;
      },
    };
  };

function performanceBinding(thread: Thread, origin: Origin, now: () => number): object {
  const given = bindingOf<PerformanceBinding>('performance');
  const milestones = new Float64Array(given.milestones.length).fill(origin.monotonic * 1_000);
  milestones[given.constants['NODE_PERFORMANCE_MILESTONE_TIME_ORIGIN_TIMESTAMP'] as number] = origin.wall;
  milestones[given.constants['NODE_PERFORMANCE_MILESTONE_LOOP_EXIT'] as number] = -1;
  const ignore = (): void => undefined;
  /** Samples the interval of a timer, as Node does. It grows when the process is paused or blocked on the disk. */
  const createELDHistogram = (resolutionMs: number, _perIteration: boolean, ...range: Range | []): Histogram => {
    const histogram = new given.Histogram(...(range.length === 0 ? DELAYS : range));
    let task: Task | undefined;
    const start = (): void => {
      const since = thread.loop.now;
      task = thread.loop.at(since + resolutionMs * 1_000, () => {
        histogram.record(Math.ceil((thread.loop.now - since) * 1_000));
        start();
      });
    };
    return Object.assign(histogram, { start, stop: () => thread.loop.cancel(task) });
  };
  return {
    constants: given.constants,
    milestones,
    now,
    Histogram: given.Histogram,
    SlidingWindowHistogram: slidingWindowClass(thread, given),
    createELDHistogram,
    observerCounts: new Uint32Array(given.observerCounts.length),
    // Code takes no virtual time, so the loop is always idle.
    loopIdleTime: now,
    uvMetricsBuffer: [0, 0, 0],
    uvMetricsBigIntBuffer: [0n, 0n, 0n],
    uvMetricsInfo: () => [0, 0, 0],
    // Garbage collection is not deterministic, so observers see none.
    installGarbageCollectionTracking: ignore,
    removeGarbageCollectionTracking: ignore,
    updateGarbageCollectionTracking: ignore,
    setupObservers: ignore,
  };
}

/** Reports a full buffer of resource timings once. Node reports it after every `fetch`, which costs an event each. */
function reportFullBufferOnce(observe: Record<string, unknown>): void {
  const given = { ...observe } as Readonly<Record<string, (...args: unknown[]) => unknown>>;
  let isFull = false;
  observe['bufferResourceTiming'] = (entry: unknown): unknown => isFull || given['bufferResourceTiming']?.(entry);
  observe['setDispatchBufferFull'] = (dispatch: (type: string) => void): unknown =>
    given['setDispatchBufferFull']?.((type: string) => {
      isFull = true;
      dispatch(type);
    });
  for (const name of ['clearEntriesFromBuffer', 'setResourceTimingBufferSize'])
    observe[name] = (...args: unknown[]): unknown => {
      isFull = false;
      return given[name]?.(...args);
    };
}

export function performanceFeature(thread: Thread): Feature {
  const origin = { monotonic: thread.machine.monotonic(), wall: thread.machine.wall() };
  const now = (): number => (thread.readClock() - origin.monotonic) / 1_000;
  type Utilization = { readonly idle: number } | undefined;
  return {
    bindings: { performance: () => performanceBinding(thread, origin, now) },
    loaded: {
      'internal/histogram': timeHistograms,
      'internal/perf/observe': reportFullBufferOnce,
      // Node's formula would divide zero by zero, or report its rounding errors as activity.
      'internal/perf/event_loop_utilization'(exports) {
        exports['eventLoopUtilization'] = (first: Utilization, second: Utilization): object => {
          const idle = first && second ? first.idle - second.idle : now() - (first?.idle ?? 0);
          return { idle, active: 0, utilization: 0 };
        };
      },
    },
    install() {
      for (const name of ['performance', ...CLASSES.map((suffix) => `Performance${suffix}`)])
        lazyGlobal(thread, name, () => thread.library('perf_hooks')[name]);
    },
  };
}

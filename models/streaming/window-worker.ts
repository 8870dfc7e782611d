/**
 * A stream operator that reads several sources and emits a result for each window of each of its keys, or for each
 * match of a `pattern`.
 *
 * Its watermark is the lowest among its sources. Checkpoints are aligned (Carbone et al. 2015): after a source's
 * barrier, the worker stops reading that source until all other barriers have arrived. The state then reflects exactly
 * the entries before the barriers, and is written to disk with the source positions. Sources are replayable, so a
 * crashed worker rolls back to its own last checkpoint without affecting other nodes.
 *
 * `emit: 'with-checkpoint'` holds results back until their checkpoint is durable, and delivers them under its number.
 * After a crash they are identical, so the sink can deduplicate them. `at-once` has lower latency, but repeats the
 * results since the last checkpoint after a crash. With `positions: 'apart'`, the source positions are written whenever
 * they change but the state is not, so a crash loses the events since the last checkpoint.
 */
import {
  CallError,
  checkOptions,
  compile,
  constant,
  ConfigError,
  copyOf,
  defineModel,
  instantText,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  us,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { fnv1a } from '../hashing/fnv1a.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { attempt, succeeds } from '../base/attempt.ts';
import {
  matchPattern,
  emptyPatternState,
  addToPattern,
  type EventPattern,
  type PatternState,
} from './event-pattern.ts';
import {
  advanceWatermark,
  emptyWindows,
  addToWindows,
  type Aggregate,
  type KeyedWindows,
  type WindowUpdate,
  type WindowOutput,
  type WindowRule,
} from './keyed-windows.ts';
import type { EventSourceProtocol, MissedEvent, ResultSinkProtocol, StreamEntry } from './stream-protocol.ts';
import type { TimedEvent } from './timed-event.ts';
import type { Windowing } from './windowing.ts';

export interface WindowWorkerOptions {
  /** The `eventSource` nodes to read. */
  readonly sources: readonly NodeRef<EventSourceProtocol>[];
  /** The `resultSink` node that receives the results. */
  readonly sink: NodeRef<ResultSinkProtocol>;
  /** The windows to aggregate over. Required unless `pattern` is given. */
  readonly windowing?: Windowing;
  /**
   * A pattern to detect instead of aggregating. Each match is a result with value 1 that spans its first to its last
   * event.
   */
  readonly pattern?: EventPattern;
  /**
   * The aggregate function.
   * @defaultValue `'sum'`
   */
  readonly aggregate?: Aggregate;
  /**
   * The allowed lateness: how long after its end a window still accepts events.
   * @defaultValue `0`
   */
  readonly lateness?: Duration;
  /**
   * The hash partition of the keys that this worker handles, from 1 to `parts`.
   * @defaultValue `1`
   */
  readonly part?: number;
  /**
   * The number of hash partitions of the keys.
   * @defaultValue `1`
   */
  readonly parts?: number;
  /**
   * When results are emitted: with each checkpoint (exactly-once), or at once (at-least-once).
   * @defaultValue `'with-checkpoint'`
   */
  readonly emit?: 'with-checkpoint' | 'at-once';
  /**
   * Whether the source positions are saved atomically with the state, or separately, which loses events in a crash.
   * @defaultValue `'with-state'`
   */
  readonly positions?: 'with-state' | 'apart';
  /**
   * The pause after a poll in which no source had new entries. Must be positive.
   * @defaultValue `'20ms'`
   */
  readonly pollEvery?: Duration;
  /**
   * The CPU time to process one entry.
   * @defaultValue `'20us'`
   */
  readonly serviceTime?: Distribution;
}

const OPTIONS: OptionFields<WindowWorkerOptions> = {
  sources: 'a list of event sources',
  sink: 'a resultSink node',
  windowing: true,
  pattern: true,
  aggregate: true,
  lateness: true,
  pollEvery: true,
  part: true,
  parts: true,
  emit: true,
  positions: true,
  serviceTime: true,
};

interface Input {
  /** The index of the next entry to read. */
  position: number;
  watermark: Micros;
  /** The number of the last barrier received. */
  barrier: number;
}

export interface WindowWorkerState {
  inputs: Input[];
  windows: KeyedWindows;
  /** The pattern matching state. Only present with a pattern. */
  matching?: PatternState;
  /** The number of the last checkpoint taken. */
  checkpoint: number;
  /** The results that have not been delivered to the sink yet. */
  answers: WindowOutput[];
  missed: MissedEvent[];
}

type WorkerContext = Context<WindowWorkerState>;

const POSITIONS = 'positions';
/** The maximum number of entries per request. */
const MOST = 500;
const PAUSE = ms(20);
/** The worker logs when one source's watermark falls this far behind another's. */
const NOTED_LAG = ms(2_000);

/**
 * Creates a stream processor that aggregates event-time windows or matches patterns, with exactly-once results through
 * aligned checkpoints.
 *
 * Counters: `events`, `missed`, `failures`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function windowWorker(options: WindowWorkerOptions): Actor<WindowWorkerState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'windowWorker');
  const worker = new Worker(options);
  return defineModel<WindowWorkerState, Record<never, never>>({
    role: 'worker',
    vocabulary: { times: ['watermark'] },
    init: () => worker.fresh(),
    recover: (_disk, ctx) => worker.recovered(ctx),
    start: (_state, ctx) => ctx.spawn(worker.works(ctx)),
  });
}

/** The processing of events and watermarks: window aggregation or pattern matching. */
interface StreamOperator {
  fresh(): Pick<WindowWorkerState, 'matching'>;
  take(state: WindowWorkerState, event: TimedEvent): WindowUpdate;
  /** Advances the watermark and returns the results that are now due. */
  advance(state: WindowWorkerState, watermark: Micros): readonly WindowOutput[];
}

function windowOperator({ windowing, aggregate = 'sum', lateness = 0 }: WindowWorkerOptions): StreamOperator {
  if (windowing === undefined || !(windowing.size > 0 && windowing.every > 0))
    throw new ConfigError(
      'windowWorker.windowing',
      windowing,
      'the result of tumblingWindows, slidingWindows or sessionWindows',
    );
  oneOf(aggregate, ['count', 'sum', 'min', 'max'], 'windowWorker.aggregate');
  const rule: WindowRule = { windowing, aggregate, lateness: parseDuration(lateness, 'windowWorker.lateness') };
  return {
    fresh: () => ({}),
    take: ({ windows }, event) => addToWindows(rule, windows, event),
    advance: ({ windows }, watermark) => advanceWatermark(rule, windows, watermark),
  };
}

const patternOperator = (pattern: EventPattern): StreamOperator => ({
  fresh: () => ({ matching: emptyPatternState() }),
  take({ matching }, event) {
    const isInTime = addToPattern(matching as PatternState, event);
    return { answers: [], missed: isInTime ? [] : [{ start: event.time, end: event.time }] };
  },
  advance: ({ matching }, watermark) =>
    matchPattern(pattern, matching as PatternState, watermark).map(({ key, events }) => {
      const first = events[0] as TimedEvent;
      const last = events.at(-1) as TimedEvent;
      return { key, start: first.time, end: last.time, value: 1 };
    }),
});

/** The behaviour of a worker. It holds only options, no state. */
class Worker {
  private readonly options: WindowWorkerOptions;
  private readonly operator: StreamOperator;
  private readonly part: number;
  private readonly parts: number;
  private readonly isAtOnce: boolean;
  private readonly isApart: boolean;
  private readonly pollEvery: Micros;
  private readonly serviceTime: Sampler;

  constructor(options: WindowWorkerOptions) {
    const { sources, emit, positions } = options;
    if (sources.length === 0) throw new ConfigError('windowWorker.sources', sources, 'at least one source');
    this.options = options;
    this.operator = options.pattern === undefined ? windowOperator(options) : patternOperator(options.pattern);
    this.parts = wholeNumber(options.parts ?? 1, 'windowWorker.parts');
    this.part = wholeNumber(options.part ?? 1, 'windowWorker.part', { max: this.parts });
    this.isAtOnce = oneOf(emit ?? 'with-checkpoint', ['with-checkpoint', 'at-once'], 'windowWorker.emit') === 'at-once';
    this.isApart = oneOf(positions ?? 'with-state', ['with-state', 'apart'], 'windowWorker.positions') === 'apart';
    this.pollEvery = parsePeriod(options.pollEvery ?? PAUSE, 'windowWorker.pollEvery');
    this.serviceTime = compile(options.serviceTime ?? constant(us(20)), 'windowWorker.serviceTime');
  }

  fresh(): WindowWorkerState {
    const inputs = this.options.sources.map(() => ({ position: 0, watermark: 0, barrier: 0 }));
    return { inputs, windows: emptyWindows(), ...this.operator.fresh(), checkpoint: 0, answers: [], missed: [] };
  }

  recovered(ctx: WorkerContext): WindowWorkerState {
    const { disk } = ctx;
    const state = [0, 1]
      .flatMap((slot) => disk.read<WindowWorkerState>(fileOf(slot)) ?? [])
      .reduce((last, other) => (other.checkpoint > last.checkpoint ? other : last), this.fresh());
    const inputs = this.isApart ? disk.read<Input[]>(POSITIONS) : undefined;
    const resumed = inputs === undefined ? '' : `, but resumes at the separately stored offsets ${offsetsOf(inputs)}`;
    ctx.note(`restores checkpoint ${state.checkpoint}, taken at offsets ${offsetsOf(state.inputs)}${resumed}`);
    return inputs === undefined ? state : { ...state, inputs };
  }

  *works(ctx: WorkerContext): Flow {
    const life = this.isAtOnce ? nextIncarnation(ctx) : undefined;
    // The last checkpoint may be durable although its results never reached the sink.
    if (life === undefined && ctx.state.checkpoint > 0) yield* this.deliver(ctx.state.checkpoint, life, ctx);
    for (let batch = 1; ;) {
      let read = 0;
      for (let i = 0; i < ctx.state.inputs.length; i++) read += yield* this.advance(i, ctx);
      if (life !== undefined && ctx.state.answers.length + ctx.state.missed.length > 0)
        yield* this.deliver(batch++, life, ctx);
      const { inputs, checkpoint } = ctx.state;
      if (inputs.every(({ barrier }) => barrier > checkpoint)) {
        ctx.update((state) => state.checkpoint++);
        yield* this.keep(fileOf(checkpoint + 1), (state) => state, ctx);
        if (life === undefined) yield* this.deliver(checkpoint + 1, life, ctx);
      } else if (read === 0) yield* ctx.sleep(this.pollEvery);
    }
  }

  /** Processes a source's entries up to its next barrier, and returns their number. */
  private *advance(i: number, ctx: WorkerContext): Flow<number> {
    const { position, barrier } = ctx.state.inputs[i] as Input;
    if (barrier > ctx.state.checkpoint) return 0;
    const source = this.options.sources[i] as NodeRef<EventSourceProtocol>;
    const entries = yield* attempt(ctx.call(source, 'read', { from: position, most: MOST }, { timeout: ms(100) }));
    if (entries === undefined) {
      ctx.count('failures');
      return 0;
    }
    if (entries.length === 0) return 0;
    const end = entries.findIndex(({ kind }) => kind === 'barrier') + 1;
    const taken = end === 0 ? entries : entries.slice(0, end);
    yield* ctx.work(Math.round(this.serviceTime.sample(ctx.random) * taken.length));
    ctx.update((state) => {
      for (const entry of taken) this.take(state, i, entry, ctx);
    });
    if (this.isApart) yield* this.keep(POSITIONS, ({ inputs }) => inputs, ctx);
    return taken.length;
  }

  private take(state: WindowWorkerState, i: number, entry: StreamEntry, ctx: WorkerContext): void {
    const input = state.inputs[i] as Input;
    input.position++;
    if (entry.kind === 'barrier') input.barrier = entry.checkpoint;
    else if (entry.kind === 'watermark') {
      const before = input.watermark;
      input.watermark = Math.max(before, entry.time);
      const lowest = Math.min(...state.inputs.map(({ watermark }) => watermark));
      if (before - lowest <= NOTED_LAG && input.watermark - lowest > NOTED_LAG) {
        const slowest = this.options.sources[state.inputs.findIndex(({ watermark }) => watermark === lowest)];
        ctx.note(`the watermark of ${slowest?.id} stays at ${instantText(lowest)}, so no later window closes`);
      }
      state.answers.push(...this.operator.advance(state, lowest));
    } else if (fnv1a(entry.event.key) % this.parts === this.part - 1) {
      const { answers, missed } = this.operator.take(state, entry.event);
      ctx.count('events');
      ctx.announceMessage('taken', entry.event.id);
      ctx.narrator?.say(
        `${missed.length > 0 ? 'has already closed a window of' : 'counts'} event ${entry.event.id} of ${entry.event.key}`,
      );
      if (missed.length > 0) ctx.count('missed');
      state.answers.push(...answers);
      for (const { start } of missed) state.missed.push({ id: entry.event.id, start });
    }
  }

  /** Writes a record and retries until it is durable, because a failed fsync may have lost it. */
  private *keep(file: string, what: (state: WindowWorkerState) => unknown, ctx: WorkerContext): Flow {
    for (;;) {
      try {
        ctx.disk.write(file, what(ctx.state));
        return yield* ctx.disk.fsync();
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  /** Delivers the pending results, and retries until the sink acknowledges them. */
  private *deliver(batch: number, life: string | undefined, ctx: WorkerContext): Flow {
    const { answers, missed } = copyOf({ answers: ctx.state.answers, missed: ctx.state.missed });
    const delivery = { worker: ctx.self.id, batch, answers, missed, ...(life === undefined ? {} : { life }) };
    while (!(yield* succeeds(ctx.call(this.options.sink, 'deliver', delivery, { timeout: ms(200) })))) {
      ctx.count('failures');
      yield* ctx.sleep(PAUSE);
    }
    ctx.update((state) => {
      state.answers = [];
      state.missed = [];
    });
  }
}

/** Checkpoints alternate between two files, so a crash that tears one leaves the other intact. */
const fileOf = (checkpoint: number): string => `checkpoint-${checkpoint % 2}`;

const offsetsOf = (inputs: readonly Input[]): string => inputs.map(({ position }) => position).join(', ');

/**
 * Reads several sources, and answers for each window of each of its keys; or, with a `pattern`, for each time that events have followed each other so.
 *
 * Its watermark is the lowest of its sources. Checkpoints are aligned (Carbone et al. 2015): a source whose barrier has come is not read on until the barriers
 * of all others have. Then the state holds exactly what stands before the barriers, and is written to disk with the places in the sources. Since the logs of
 * sources can be read again, a worker that has crashed goes back to its own last checkpoint, and nobody else has to.
 *
 * `answers: 'with-checkpoint'` keeps answers back until the checkpoint that they are part of is on disk, and delivers them under its number: after a crash they
 * are the same, and the sink knows them. `at-once` is quicker, and says again after a crash what it had said since the last checkpoint. With `positions: 'apart'`
 * the places in the sources are written whenever they change, and the state is not: a crash loses what the state had taken in since its checkpoint.
 */
import {
  CallError,
  checkOptions,
  compile,
  constant,
  ConfigError,
  copyOf,
  defineActor,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  us,
  wholeNumber,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  Distribution,
  Duration,
  Flow,
  Micros,
  NodeRef,
  OptionFields,
  Sampler,
} from '../../sim/index.ts';
import { fnv1a } from '../hashing/fnv1a.ts';
import { nextLife } from '../base/next-incarnation.ts';
import { matchPattern, nothingBegun, takeForPattern, type EventPattern, type PatternState } from './event-pattern.ts';
import {
  advanceWatermark,
  noWindows,
  takeEvent,
  type Aggregate,
  type KeyedWindows,
  type Taken,
  type WindowAnswer,
  type WindowRule,
} from './keyed-windows.ts';
import type { EventSourceProtocol, MissedEvent, ResultSinkProtocol, StreamEntry } from './stream-protocol.ts';
import type { TimedEvent } from './timed-event.ts';
import type { Windowing } from './windowing.ts';

export interface WindowWorkerOptions {
  readonly sources: readonly NodeRef<EventSourceProtocol>[];
  readonly sink: NodeRef<ResultSinkProtocol>;
  /** Needed unless there is a pattern. */
  readonly windowing?: Windowing;
  /** What is looked for instead: an answer is a match, from its first event to its last, and its value 1. */
  readonly pattern?: EventPattern;
  /** Default `sum`. */
  readonly aggregate?: Aggregate;
  /** How long after its end a window takes late events. Default 0. */
  readonly lateness?: Duration;
  /** Which part of the keys is its own, from 1 to `parts`. Default 1 of 1: all. */
  readonly part?: number;
  readonly parts?: number;
  /** Default `with-checkpoint`. */
  readonly answers?: 'with-checkpoint' | 'at-once';
  /** Where it is in the sources: written with the state, or apart from it. Default `with-state`. */
  readonly positions?: 'with-state' | 'apart';
  /** The pause after the sources had nothing new, above 0. Default 20 ms. */
  readonly pollEvery?: Duration;
  /** What an entry takes of the CPU. Default constant 20 µs. */
  readonly service?: Distribution;
}

const OPTIONS: OptionFields<WindowWorkerOptions> = {
  sources: 'a list of event sources',
  sink: 'the node of a result sink',
  windowing: true,
  pattern: true,
  aggregate: true,
  lateness: true,
  pollEvery: true,
  part: true,
  parts: true,
  answers: true,
  positions: true,
  service: true,
};

interface Input {
  /** The next entry to read. */
  position: number;
  watermark: Micros;
  /** The last barrier that has come. */
  barrier: number;
}

export interface WindowWorkerState {
  inputs: Input[];
  windows: KeyedWindows;
  /** Where there is a pattern. */
  matching?: PatternState;
  /** The last one that it has taken. */
  checkpoint: number;
  /** What the sink has not been told yet. */
  answers: WindowAnswer[];
  missed: MissedEvent[];
}

type WorkerContext = Context<WindowWorkerState>;

const POSITIONS = 'positions';
/** Entries of one request. */
const MOST = 500;
const PAUSE = ms(20);

/** Counters: events, missed, failures. Throws ConfigError. */
export function windowWorker(options: WindowWorkerOptions): Actor<WindowWorkerState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'windowWorker');
  const worker = new Worker(options);
  return defineActor<WindowWorkerState, Record<never, never>>({
    role: 'worker',
    init: () => worker.fresh(),
    recover: (_disk, ctx) => worker.recovered(ctx),
    start: (_state, ctx) => ctx.spawn(worker.works(ctx)),
  });
}

/** What becomes of events and of the watermark. */
interface StreamOperator {
  fresh(): Pick<WindowWorkerState, 'matching'>;
  take(state: WindowWorkerState, event: TimedEvent): Taken;
  /** What can be answered now. */
  advance(state: WindowWorkerState, watermark: Micros): readonly WindowAnswer[];
}

function windowOperator({ windowing, aggregate = 'sum', lateness = 0 }: WindowWorkerOptions): StreamOperator {
  if (windowing === undefined || !(windowing.size > 0 && windowing.every > 0))
    throw new ConfigError(
      'windowWorker.windowing',
      windowing,
      'what tumblingWindows, slidingWindows or sessionWindows return',
    );
  oneOf(aggregate, ['count', 'sum', 'min', 'max'], 'windowWorker.aggregate');
  const rule: WindowRule = { windowing, aggregate, lateness: parseDuration(lateness, 'windowWorker.lateness') };
  return {
    fresh: () => ({}),
    take: ({ windows }, event) => takeEvent(rule, windows, event),
    advance: ({ windows }, watermark) => advanceWatermark(rule, windows, watermark),
  };
}

const patternOperator = (pattern: EventPattern): StreamOperator => ({
  fresh: () => ({ matching: nothingBegun() }),
  take({ matching }, event) {
    const isInTime = takeForPattern(matching as PatternState, event);
    return { answers: [], missed: isInTime ? [] : [{ start: event.time, end: event.time }] };
  },
  advance: ({ matching }, watermark) =>
    matchPattern(pattern, matching as PatternState, watermark).map(({ key, events }) => {
      const [first, last] = [events[0], events.at(-1)] as [TimedEvent, TimedEvent];
      return { key, start: first.time, end: last.time, value: 1 };
    }),
});

/** Holds options only. */
class Worker {
  private readonly options: WindowWorkerOptions;
  private readonly operator: StreamOperator;
  private readonly part: number;
  private readonly parts: number;
  private readonly isAtOnce: boolean;
  private readonly isApart: boolean;
  private readonly pollEvery: Micros;
  private readonly service: Sampler;

  constructor(options: WindowWorkerOptions) {
    const { sources, answers, positions } = options;
    if (sources.length === 0) throw new ConfigError('windowWorker.sources', sources, 'at least one source');
    this.options = options;
    this.operator = options.pattern === undefined ? windowOperator(options) : patternOperator(options.pattern);
    this.parts = wholeNumber(options.parts ?? 1, 'windowWorker.parts');
    this.part = wholeNumber(options.part ?? 1, 'windowWorker.part', { most: this.parts });
    this.isAtOnce =
      oneOf(answers ?? 'with-checkpoint', ['with-checkpoint', 'at-once'], 'windowWorker.answers') === 'at-once';
    this.isApart = oneOf(positions ?? 'with-state', ['with-state', 'apart'], 'windowWorker.positions') === 'apart';
    this.pollEvery = parsePeriod(options.pollEvery ?? PAUSE, 'windowWorker.pollEvery');
    this.service = compile(options.service ?? constant(us(20)), 'windowWorker.service');
  }

  fresh(): WindowWorkerState {
    const inputs = this.options.sources.map(() => ({ position: 0, watermark: 0, barrier: 0 }));
    return { inputs, windows: noWindows(), ...this.operator.fresh(), checkpoint: 0, answers: [], missed: [] };
  }

  recovered({ disk }: WorkerContext): WindowWorkerState {
    const state = [0, 1]
      .flatMap((slot) => disk.read<WindowWorkerState>(fileOf(slot)) ?? [])
      .reduce((last, other) => (other.checkpoint > last.checkpoint ? other : last), this.fresh());
    const inputs = this.isApart ? disk.read<Input[]>(POSITIONS) : undefined;
    return inputs === undefined ? state : { ...state, inputs };
  }

  *works(ctx: WorkerContext): Flow {
    const life = this.isAtOnce ? nextLife(ctx) : undefined;
    // The last checkpoint may have come to disk, and its answers not to the sink.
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

  /** Takes in what a source has, up to its next barrier. Returns how many entries. */
  private *advance(i: number, ctx: WorkerContext): Flow<number> {
    const { position, barrier } = ctx.state.inputs[i] as Input;
    if (barrier > ctx.state.checkpoint) return 0;
    const source = this.options.sources[i] as NodeRef<EventSourceProtocol>;
    let entries: readonly StreamEntry[];
    try {
      entries = yield* ctx.call(source, 'read', { from: position, most: MOST }, { deadline: ms(100) });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
      return 0;
    }
    if (entries.length === 0) return 0;
    const end = entries.findIndex(({ kind }) => kind === 'barrier') + 1;
    const taken = end === 0 ? entries : entries.slice(0, end);
    yield* ctx.work(Math.round(this.service.sample(ctx.random) * taken.length));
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
      input.watermark = Math.max(input.watermark, entry.time);
      const lowest = Math.min(...state.inputs.map(({ watermark }) => watermark));
      state.answers.push(...this.operator.advance(state, lowest));
    } else if (fnv1a(entry.event.key) % this.parts === this.part - 1) {
      const { answers, missed } = this.operator.take(state, entry.event);
      ctx.count('events');
      if (missed.length > 0) ctx.count('missed');
      state.answers.push(...answers);
      for (const { start } of missed) state.missed.push({ id: entry.event.id, start });
    }
  }

  /** Writes one record until it is on disk: a flush that has failed may have lost it. */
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

  /** Tells the sink until it answers. */
  private *deliver(batch: number, life: string | undefined, ctx: WorkerContext): Flow {
    const { answers, missed } = copyOf({ answers: ctx.state.answers, missed: ctx.state.missed });
    const delivery = { worker: ctx.self.id, batch, answers, missed, ...(life === undefined ? {} : { life }) };
    for (;;) {
      try {
        yield* ctx.call(this.options.sink, 'deliver', delivery, { deadline: ms(200) });
        break;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        yield* ctx.sleep(PAUSE);
      }
    }
    ctx.update((state) => {
      state.answers = [];
      state.missed = [];
    });
  }
}

/** Two in turn: a crash can tear the one that is being written, and leaves the other. */
const fileOf = (checkpoint: number): string => `checkpoint-${checkpoint % 2}`;

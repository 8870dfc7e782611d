/**
 * A replayable source of events: a durable log that also contains watermarks.
 *
 * The watermark trails the newest event by `outOfOrder`, and events that arrive later than that may be dropped. An idle
 * source emits no watermarks, which stalls every worker that reads it. With `idleAfter`, the watermark of an idle
 * source follows its clock.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineModel,
  ms,
  parseDuration,
  parsePeriod,
  reject,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { Journal, type JournalledState } from '../storage/journal.ts';
import type { EventSourceProtocol, StreamEntry } from './stream-protocol.ts';
import type { TimedEvent } from './timed-event.ts';

export interface EventSourceOptions {
  /**
   * The time by which the watermark trails the newest event, which bounds how late an event may arrive.
   * @defaultValue `'100ms'`
   */
  readonly outOfOrder?: Duration;
  /**
   * The time without events after which the watermark follows the source's clock. A clock that is ahead then makes
   * events late.
   * @defaultValue Never, so an idle source holds back all windows.
   */
  readonly idleAfter?: Duration;
  /**
   * The interval between watermarks. Must be positive.
   * @defaultValue `'50ms'`
   */
  readonly watermarkEvery?: Duration;
}

const OPTIONS: OptionFields<EventSourceOptions> = { outOfOrder: true, idleAfter: true, watermarkEvery: true };

export interface EventSourceState extends JournalledState {
  log: StreamEntry[];
  /** The ids of all events, for deduplication. */
  known: Set<string>;
  /** The event time of the newest event. `arrived` is the arrival time of the last event, on the monotonic clock. */
  newest: Micros;
  arrived: Micros;
  /** The latest watermark. `barrier` is the latest checkpoint barrier. */
  watermark: Micros;
  barrier: number;
}

type SourceContext = Context<EventSourceState>;

/**
 * Creates a durable, replayable event source that emits watermarks for stream processing.
 *
 * Counters: `events`, `failures`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function eventSource(options: EventSourceOptions = {}): Actor<EventSourceState, EventSourceProtocol> {
  checkOptions(options, OPTIONS, 'eventSource');
  const { idleAfter } = options;
  const outOfOrder = parseDuration(options.outOfOrder ?? ms(100), 'eventSource.outOfOrder');
  const idle = idleAfter === undefined ? Infinity : parsePeriod(idleAfter, 'eventSource.idleAfter');
  const every = parsePeriod(options.watermarkEvery ?? ms(50), 'eventSource.watermarkEvery');
  return defineModel<EventSourceState, EventSourceProtocol>({
    role: 'source',
    vocabulary: { times: ['watermark'], messages: { read: 'poll for events', barrier: 'checkpoint barrier' } },
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start(state, ctx) {
      state.arrived = ctx.clock.monotonic;
      ctx.spawn(emitWatermarks({ outOfOrder, idle, every }, ctx));
    },
    flows: { record, read, barrier },
    optionalFlows: { ask },
  });
}

const JOURNAL = new Journal<EventSourceState, StreamEntry>(
  'log',
  () => ({ broken: false, log: [], known: new Set(), newest: 0, arrived: 0, watermark: 0, barrier: 0 }),
  (state, entry) => {
    state.log.push(entry);
    if (entry.kind === 'watermark') state.watermark = entry.time;
    else if (entry.kind === 'barrier') state.barrier = entry.checkpoint;
    else {
      state.known.add(entry.event.id);
      state.newest = Math.max(state.newest, entry.event.time);
    }
  },
);

function* record(event: TimedEvent, ctx: SourceContext): Flow {
  // A single non-finite time would stall the watermark permanently.
  for (const field of ['time', 'value'] as const)
    if (!Number.isFinite(event[field]))
      throw reject('bad-event', `${field} of event ${event.id}: got ${event[field]}, expected a number`);
  yield* JOURNAL.perform(ctx, (state) => {
    if (state.known.has(event.id)) return undefined;
    ctx.count('events');
    ctx.narrator?.say(`appends event ${event.id} of ${event.key}`);
    state.arrived = ctx.clock.monotonic;
    return { kind: 'event', event: copyOf(event) };
  });
  ctx.announceMessage('stored', event.id, undefined, event.key);
}

/** Records each request other than a read as an event with value 1 and the arrival time as its event time. */
function* ask(asked: ComponentRequest, ctx: SourceContext): Flow<ComponentResponse> {
  if (asked.op === 'read') return { by: ctx.self.id };
  const { operation: id = newIdempotencyKey(ctx), key = '' } = asked;
  yield* record({ id, key, time: ctx.clock.wall, value: 1 }, ctx);
  return { by: ctx.self.id };
}

/** Returns only durable entries. Otherwise a reader could be ahead of the log after a crash. */
function* read(
  { from, most }: { readonly from: number; readonly most: number },
  ctx: SourceContext,
): Flow<readonly StreamEntry[]> {
  const entries = copyOf(ctx.state.log.slice(from, from + most));
  yield* JOURNAL.sync(ctx);
  return entries;
}

function* barrier({ checkpoint }: { readonly checkpoint: number }, ctx: SourceContext): Flow<number> {
  yield* JOURNAL.perform(ctx, (state) => (checkpoint > state.barrier ? { kind: 'barrier', checkpoint } : undefined));
  return ctx.state.barrier;
}

function* emitWatermarks(
  { outOfOrder, idle, every }: { readonly outOfOrder: Micros; readonly idle: Micros; readonly every: Micros },
  ctx: SourceContext,
): Flow {
  for (;;) {
    yield* ctx.sleep(every);
    try {
      yield* JOURNAL.perform(ctx, ({ newest, arrived, watermark }) => {
        const isIdle = ctx.clock.monotonic - arrived >= idle;
        const time = Math.max(newest, isIdle ? ctx.clock.wall : 0) - outOfOrder;
        return time > watermark ? { kind: 'watermark', time } : undefined;
      });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
    }
  }
}

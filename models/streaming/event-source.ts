/**
 * A source of events: a log that can be read again from any place, and that says how far time has come.
 *
 * Its watermark stays behind the newest event by `outOfOrder`: what arrives later than that may be missed. A source without events says nothing, and holds
 * back whoever waits for the slowest of several. With `idleAfter` its watermark follows its clock when there has been no event for so long.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineActor,
  ms,
  parseDuration,
  parsePeriod,
  reject,
} from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { ownName } from '../replication/ask-group.ts';
import { Journal, type JournalledState } from '../storage/journal.ts';
import type { EventSourceProtocol, StreamEntry } from './stream-protocol.ts';
import type { TimedEvent } from './timed-event.ts';

export interface EventSourceOptions {
  /** How much older than the newest event one may be that arrives now. Default 100 ms. */
  readonly outOfOrder?: Duration;
  /** Default: never, and the watermark waits for the next event. */
  readonly idleAfter?: Duration;
  /** From one watermark to the next, above 0. Default 50 ms. */
  readonly watermarkEvery?: Duration;
}

const OPTIONS: OptionFields<EventSourceOptions> = { outOfOrder: true, idleAfter: true, watermarkEvery: true };

export interface EventSourceState extends JournalledState {
  log: StreamEntry[];
  /** Ids of all events. */
  known: Set<string>;
  /** When the newest event happened, and when the last one arrived on the monotonic clock. */
  newest: Micros;
  arrived: Micros;
  /** The last ones. */
  watermark: Micros;
  barrier: number;
}

type SourceContext = Context<EventSourceState>;

/** Counters: events, failures. Throws ConfigError. */
export function eventSource(options: EventSourceOptions = {}): Actor<EventSourceState, EventSourceProtocol> {
  checkOptions(options, OPTIONS, 'eventSource');
  const { idleAfter } = options;
  const outOfOrder = parseDuration(options.outOfOrder ?? ms(100), 'eventSource.outOfOrder');
  const idle = idleAfter === undefined ? Infinity : parsePeriod(idleAfter, 'eventSource.idleAfter');
  const every = parsePeriod(options.watermarkEvery ?? ms(50), 'eventSource.watermarkEvery');
  return defineActor<EventSourceState, EventSourceProtocol>({
    role: 'source',
    init: JOURNAL.initial,
    recover: JOURNAL.recover,
    start(state, ctx) {
      state.arrived = ctx.clock.monotonic;
      ctx.spawn(tellsTime({ outOfOrder, idle, every }, ctx));
    },
    flows: { record, read, barrier },
    doors: { ask },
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
  // One such time would stop the watermark for good.
  for (const field of ['time', 'value'] as const)
    if (!Number.isFinite(event[field]))
      throw reject('bad-event', `${field} of event ${event.id}: got ${event[field]}, expected a number`);
  yield* JOURNAL.perform(ctx, (state) => {
    if (state.known.has(event.id)) return undefined;
    ctx.count('events');
    state.arrived = ctx.clock.monotonic;
    return { kind: 'event', event: copyOf(event) };
  });
}

/** Each request but a read is an event of value 1, which happens when it arrives. */
function* ask(asked: ComponentRequest, ctx: SourceContext): Flow<ComponentResponse> {
  if (asked.op === 'read') return { by: ctx.self.id };
  const { operation: id = ownName(ctx), key = '' } = asked;
  yield* record({ id, key, time: ctx.clock.wall, value: 1 }, ctx);
  return { by: ctx.self.id };
}

/** Nobody reads what a crash could still take back: he would be ahead of the log. */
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

function* tellsTime(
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

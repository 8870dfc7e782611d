/**
 * An event handler. It subscribes to all events, handles certain types, and appends the results to the same streams.
 * Services that react to each other's events form a choreography: there is no orchestrator, and an order's stream
 * records its progress.
 *
 * The checkpoint is written after the reactions are stored, so the last events are redelivered after a crash
 * (at-least-once). Calls that a reaction makes therefore need an idempotency key. The events that it appends have
 * deterministic ids and are stored once. With `checkpoint: 'first'`, the checkpoint is written before the reactions
 * run, so a crash loses those in progress (at-most-once).
 */
import {
  CallError,
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { succeeds } from '../base/attempt.ts';
import { advancePosition, hasFollowed, type SubscriptionPosition } from './subscription-position.ts';
import { nextEvents } from './next-events.ts';
import { ReactionTasks, type ReactionTask, type Reaction, type ReactorContext, type ReactorState } from './reaction.ts';
import type { EventStoreProtocol, StoredEvent } from './stored-event.ts';

export interface ReactorOptions {
  /** The `eventStore` to subscribe to and append to. */
  readonly store: NodeRef<EventStoreProtocol>;
  /** The handler for each event type. */
  readonly reactions: Readonly<Record<string, Reaction | ReactionTask>>;
  /**
   * When the checkpoint is written: after handling the events (at-least-once) or before (at-most-once).
   * @defaultValue `'afterwards'`
   */
  readonly checkpoint?: 'afterwards' | 'first';
  /**
   * The maximum number of events that are handled concurrently. At least 1.
   * @defaultValue `20`
   */
  readonly concurrency?: number;
  /**
   * Whether the events of one stream are handled sequentially.
   * @defaultValue `false`
   */
  readonly inOrder?: boolean;
  /**
   * The timeout for a request to the store, in addition to the long-poll time. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'reactor'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<ReactorOptions> = {
  store: 'an eventStore node',
  reactions: 'an object with a function or task for each event type',
  checkpoint: true,
  concurrency: true,
  inOrder: true,
  timeout: true,
  role: true,
};

const FOLLOWED = 'followed';
const PAUSE = ms(50);
/** The limits on the age and the distance of a gap that is still requested. */
const GAP_TIMEOUT = ms(60_000);
const MAX_GAP_OFFSET = 10_000;

/**
 * Creates an event handler that subscribes to an event store and appends new events in response, as a step in a
 * choreography.
 *
 * Counters: `reactions`, `failures`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function reactor(options: ReactorOptions): Actor<ReactorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'reactor');
  const handler = new EventHandler(options);
  const begun = (
    ctx: ReactorContext,
    followed: SubscriptionPosition = { position: 0, gaps: new Map() },
  ): ReactorState => ({
    followed,
    ...handler.tasks.initial(ctx),
  });
  return defineModel<ReactorState, Record<never, never>>({
    role: options.role ?? 'reactor',
    init: (ctx) => begun(ctx),
    recover(disk, ctx) {
      const state = begun(ctx, disk.read<SubscriptionPosition>(FOLLOWED));
      const when = options.checkpoint === 'first' ? 'before' : 'only after';
      ctx.note(`resumes after position ${state.followed.position}; it saves its position ${when} it handles a batch`);
      return state;
    },
    start: (_state, ctx) => void ctx.spawn(handler.works(ctx)),
  });
}

/** The behaviour of a reactor. It holds only options, no state. */
class EventHandler {
  readonly tasks = new ReactionTasks();
  private readonly store: NodeRef<EventStoreProtocol>;
  private readonly reactions: ReadonlyMap<string, Reaction>;
  private readonly isFirst: boolean;
  private readonly concurrency: number;
  private readonly inOrder: boolean;
  private readonly timeout: Micros;

  constructor({ store, reactions, checkpoint = 'afterwards', concurrency = 20, ...rest }: ReactorOptions) {
    this.store = store;
    this.reactions = new Map(
      Object.entries(reactions).map(([type, reaction]) => [
        type,
        typeof reaction === 'function' ? reaction : this.tasks.reaction(reaction, `reactor.reactions.${type}`),
      ]),
    );
    this.isFirst = oneOf(checkpoint, ['afterwards', 'first'], 'reactor.checkpoint') === 'first';
    this.concurrency = wholeNumber(concurrency, 'reactor.concurrency');
    this.inOrder = rest.inOrder ?? false;
    this.timeout = parsePeriod(rest.timeout ?? ms(200), 'reactor.timeout');
  }

  *works(ctx: ReactorContext): Flow {
    for (;;) {
      if (!(yield* succeeds(this.step(ctx)))) {
        ctx.count('failures');
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  private *step(ctx: ReactorContext): Flow {
    const { store, concurrency: most, timeout } = this;
    const followedOf = ({ followed }: ReactorState): SubscriptionPosition => followed;
    const found = yield* nextEvents({ store, followedOf, most, gapTimeout: GAP_TIMEOUT, timeout }, ctx);
    const events = found.filter(({ position }) => !hasFollowed(ctx.state.followed, position));
    if (events.length === 0) return;
    // An event keeps its slot until its whole batch is done.
    const slots = ctx.resource('concurrency', most);
    for (const { at } of events) slots.recordWait(Math.max(0, ctx.clock.wall - at));
    slots.setBusy(events.length);
    try {
      yield* this.handle(events, ctx);
    } finally {
      slots.setBusy(0);
    }
  }

  private *handle(events: readonly StoredEvent[], ctx: ReactorContext): Flow {
    if (this.isFirst) {
      ctx.update((state) => void (state.unfinished = events.map(({ id }) => id)));
      yield* this.remember(events, ctx);
    }
    if (this.inOrder) yield* ctx.all(byStream(events).map((those) => this.reactInTurn(those, ctx)));
    else {
      const finished: StoredEvent[] = [];
      yield* ctx.all(events.map((event) => this.react(event, ctx, finished)));
    }
    if (this.isFirst) ctx.update((state) => void delete state.unfinished);
    else yield* this.remember(events, ctx);
  }

  private *remember(events: readonly StoredEvent[], ctx: ReactorContext): Flow {
    const followed = ctx.update((state) => {
      for (const event of events) advancePosition(state.followed, event, MAX_GAP_OFFSET);
      return { position: state.followed.position, gaps: new Map(state.followed.gaps) };
    });
    ctx.disk.write(FOLLOWED, followed);
    yield* ctx.disk.fsync();
  }

  private *reactInTurn(events: readonly StoredEvent[], ctx: ReactorContext): Flow {
    for (const event of events) yield* this.react(event, ctx);
  }

  private *react(event: StoredEvent, ctx: ReactorContext, finished?: StoredEvent[]): Flow {
    const reaction = this.reactions.get(event.type);
    if (reaction === undefined) return;
    ctx.announceMessage('taken', event.id);
    for (;;) {
      try {
        const decided = yield* reaction(event, ctx);
        ctx.count('reactions');
        ctx.narrator?.say(`has handled ${event.id} of ${event.stream}`);
        const later = finished?.find(({ stream, version }) => stream === event.stream && version > event.version);
        if (later !== undefined && later.type !== event.type)
          ctx.note(
            `handles ${event.stream} concurrently, and finishes ${event.type} after the later event ${later.type}`,
          );
        finished?.push(event);
        const events = decided.map((one, i) => ({ ...one, id: `${event.id}/${ctx.self.id}/${i}` }));
        if (events.length > 0)
          yield* ctx.call(this.store, 'append', { stream: event.stream, events }, { timeout: this.timeout });
        ctx.announceMessage('finished', event.id);
        return;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        yield* ctx.sleep(PAUSE);
      }
    }
  }
}

function byStream(events: readonly StoredEvent[]): StoredEvent[][] {
  return [...Map.groupBy(events, (event) => event.stream).values()];
}

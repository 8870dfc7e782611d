/**
 * A service that reacts to what happens: it follows all events, does what some of them ask for, and appends what came of it to their streams. Services that
 * react to each other's events are a choreography: nobody directs them, and what becomes of an order stands in its stream.
 *
 * How far it has come is written down once the reactions are stored. After a crash the last events come again, so what a reaction asks of others has to have a
 * name, by which they know a repeat; what it appends has one, and is stored once. With `remembers: 'first'` the place is written down before: what a crash
 * interrupts then is never done.
 */
import {
  CallError,
  checkOptions,
  defineActor,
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
} from '../../sim/index.ts';
import { follows, hasFollowed, type Followed } from './followed.ts';
import { nextEvents } from './next-events.ts';
import { Errands, type Errand, type Reaction, type ReactorContext, type ReactorState } from './reaction.ts';
import type { EventStoreProtocol, StoredEvent } from './stored-event.ts';

export interface ReactorOptions {
  readonly store: NodeRef<EventStoreProtocol>;
  /** By type of event. */
  readonly reactions: Readonly<Record<string, Reaction | Errand>>;
  /** When it is written down how far it has come. Default `afterwards`. */
  readonly remembers?: 'afterwards' | 'first';
  /** Events that it works on at the same time, at least 1. Default 20. */
  readonly atOnce?: number;
  /** Those of one stream one after the other. Default false. */
  readonly inOrder?: boolean;
  /** Of a request to the store, beside the time that the store waits for events; above 0. Default 200 ms. */
  readonly deadline?: Duration;
  /** Default `reactor`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<ReactorOptions> = {
  store: 'the node of an event store',
  reactions: 'functions or errands by type of event',
  remembers: true,
  atOnce: true,
  inOrder: true,
  deadline: true,
  role: true,
};

const FOLLOWED = 'followed';
const PAUSE = ms(50);
/** How long and how far back a number without an event is asked for. */
const GAP_TIMEOUT = ms(60_000);
const MAX_GAP_OFFSET = 10_000;

/** The actor. Counters: reactions, failures. Throws ConfigError. */
export function reactor(options: ReactorOptions): Actor<ReactorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'reactor');
  const desk = new ReactionDesk(options);
  const begun = (ctx: ReactorContext, followed: Followed = { position: 0, gaps: new Map() }): ReactorState => ({
    followed,
    ...desk.errands.initial(ctx),
  });
  return defineActor<ReactorState, Record<never, never>>({
    role: options.role ?? 'reactor',
    init: (ctx) => begun(ctx),
    recover: (disk, ctx) => begun(ctx, disk.read<Followed>(FOLLOWED)),
    start: (_state, ctx) => void ctx.spawn(desk.works(ctx)),
  });
}

/** Holds options only. */
class ReactionDesk {
  readonly errands = new Errands();
  private readonly store: NodeRef<EventStoreProtocol>;
  private readonly reactions: ReadonlyMap<string, Reaction>;
  private readonly isFirst: boolean;
  private readonly atOnce: number;
  private readonly inOrder: boolean;
  private readonly deadline: Micros;

  constructor({ store, reactions, remembers = 'afterwards', atOnce = 20, ...rest }: ReactorOptions) {
    this.store = store;
    this.reactions = new Map(
      Object.entries(reactions).map(([type, reaction]) => [
        type,
        typeof reaction === 'function' ? reaction : this.errands.reaction(reaction, `reactor.reactions.${type}`),
      ]),
    );
    this.isFirst = oneOf(remembers, ['afterwards', 'first'], 'reactor.remembers') === 'first';
    this.atOnce = wholeNumber(atOnce, 'reactor.atOnce');
    this.inOrder = rest.inOrder ?? false;
    this.deadline = parsePeriod(rest.deadline ?? ms(200), 'reactor.deadline');
  }

  *works(ctx: ReactorContext): Flow {
    for (;;) {
      try {
        yield* this.step(ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        yield* ctx.sleep(PAUSE);
      }
    }
  }

  private *step(ctx: ReactorContext): Flow {
    const { store, atOnce: most, deadline } = this;
    const followedOf = ({ followed }: ReactorState): Followed => followed;
    const found = yield* nextEvents({ store, followedOf, most, gapTimeout: GAP_TIMEOUT, deadline }, ctx);
    const events = found.filter(({ position }) => !hasFollowed(ctx.state.followed, position));
    if (events.length === 0) return;
    if (this.isFirst) {
      ctx.update((state) => void (state.unfinished = events.map(({ id }) => id)));
      yield* this.remember(events, ctx);
    }
    if (this.inOrder) yield* ctx.all(byStream(events).map((those) => this.reactInTurn(those, ctx)));
    else yield* ctx.all(events.map((event) => this.react(event, ctx)));
    if (this.isFirst) ctx.update((state) => void delete state.unfinished);
    else yield* this.remember(events, ctx);
  }

  private *remember(events: readonly StoredEvent[], ctx: ReactorContext): Flow {
    const followed = ctx.update((state) => {
      for (const event of events) follows(state.followed, event, MAX_GAP_OFFSET);
      return { position: state.followed.position, gaps: new Map(state.followed.gaps) };
    });
    ctx.disk.write(FOLLOWED, followed);
    yield* ctx.disk.fsync();
  }

  private *reactInTurn(events: readonly StoredEvent[], ctx: ReactorContext): Flow {
    for (const event of events) yield* this.react(event, ctx);
  }

  private *react(event: StoredEvent, ctx: ReactorContext): Flow {
    const reaction = this.reactions.get(event.type);
    if (reaction === undefined) return;
    for (;;) {
      try {
        const decided = yield* reaction(event, ctx);
        ctx.count('reactions');
        if (decided.length === 0) return;
        const events = decided.map((one, i) => ({ ...one, id: `${event.id}/${ctx.self.id}/${i}` }));
        yield* ctx.call(this.store, 'append', { stream: event.stream, events }, { deadline: this.deadline });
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
  const streams = new Map<string, StoredEvent[]>();
  for (const event of events) {
    const those = streams.get(event.stream);
    if (those === undefined) streams.set(event.stream, [event]);
    else those.push(event);
  }
  return [...streams.values()];
}

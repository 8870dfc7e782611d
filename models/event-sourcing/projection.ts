/**
 * A projection (read model): a view built from all events, for queries that would otherwise scan the log, such as the
 * number of sales per product.
 *
 * It follows the global order asynchronously. Every `snapshotEvery` events it writes the view and its position as one
 * record, and resumes from there after a crash. Each event therefore counts once, although the last ones are read
 * twice. If a crash tears the record, the view is rebuilt from the log. Events of different streams can arrive out of
 * global order, so `apply` must not depend on that order.
 *
 * Two options model common bugs. With `gaps: 'skipped'`, the projection only requests events after its highest
 * position, and misses events that commit late. With `checkpoint: 'apart'`, it writes the view immediately but the
 * position only every `snapshotEvery` events, and applies events twice after a crash.
 *
 * On `rebuild`, it builds a second view from the first event, using the `revised` rules if given. The current view
 * keeps serving until the new one has caught up and replaces it. Both share the CPU, and after a crash both resume from
 * the last record.
 */
import {
  checkOptions,
  compile,
  copyOf,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  s,
  us,
  wholeNumber,
  type Actor,
  type Context,
  type DiskView,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Payload,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentProtocol } from '../base/component-request.ts';
import { untilSignalled } from '../base/wait-for-signal.ts';
import { succeeds } from '../base/attempt.ts';
import { fresh, hasCaughtUp, applyEvents, type TrackedView, type Rebuilt } from './tracked-view.ts';
import type { Fold } from './fold.ts';
import { hasFollowed, type SubscriptionPosition } from './subscription-position.ts';
import { afterLag, nextEvents } from './next-events.ts';
import type { KeyStoreProtocol } from './key-store.ts';
import { decryptEvents } from './encryption.ts';
import type { EventStoreProtocol, StoredEvent } from './stored-event.ts';
import { readSentence } from '../base/sentences.ts';

export interface ProjectionOptions<V> extends Fold<V> {
  /** The `eventStore` to subscribe to. */
  readonly store: NodeRef<EventStoreProtocol>;
  /** Returns the view's value for a key. */
  readonly query: (view: V, key: string) => unknown;
  /**
   * The reducer for rebuilt views.
   * @defaultValue The same `initial` and `apply`.
   */
  readonly revised?: Fold<V>;
  /**
   * The `keyStore` used to decrypt personal data. An event's `personal` then has a `value`, unless the person was
   * forgotten.
   * @defaultValue No decryption.
   */
  readonly keys?: NodeRef<KeyStoreProtocol>;
  /**
   * The handling of positions that have no event yet. `remembered` keeps requesting them, and `skipped` misses events
   * that commit late.
   * @defaultValue `'remembered'`
   */
  readonly gaps?: 'remembered' | 'skipped';
  /**
   * The maximum distance of a remembered gap from the highest position. At least 1.
   * @defaultValue `10_000`
   */
  readonly maxGapOffset?: number;
  /**
   * The time for which a gap is remembered. Must be positive. The view misses a transaction that stays open for longer,
   * and can also miss one if its own clock is ahead by this much.
   * @defaultValue `'60s'`
   */
  readonly gapTimeout?: Duration;
  /**
   * Whether the view and its position are written atomically (`together`) or separately (`apart`), which applies events
   * twice after a crash.
   * @defaultValue `'together'`
   */
  readonly checkpoint?: 'together' | 'apart';
  /**
   * The number of events between snapshots. At least 1.
   * @defaultValue `100`
   */
  readonly snapshotEvery?: number;
  /**
   * The maximum number of events per request. At least 1.
   * @defaultValue `100`
   */
  readonly batch?: number;
  /**
   * The CPU time to apply one event.
   * @defaultValue `'20us'`
   */
  readonly serviceTime?: Distribution;
  /**
   * The timeout for a request to the store, in addition to the long-poll time. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The least time from an event to its application, as behind a poller or a broker.
   * @defaultValue `0`
   */
  readonly lag?: Duration;
}

const OPTIONS: OptionFields<ProjectionOptions<unknown>> = {
  store: 'an eventStore node',
  initial: 'a function that returns the empty view',
  apply: 'a function that applies an event to the view',
  query: 'a function that returns the value of a key in the view',
  revised: true,
  keys: true,
  gaps: true,
  maxGapOffset: true,
  gapTimeout: true,
  checkpoint: true,
  snapshotEvery: true,
  batch: true,
  serviceTime: true,
  timeout: true,
  lag: true,
};

export interface ProjectionState<V> extends TrackedView<V> {
  /** The number of events since the last snapshot. */
  unkept: number;
  beside?: Rebuilt<V>;
}

/** The messages of a projection. */
export interface ProjectionProtocol extends ComponentProtocol {
  /**
   * Returns the view's value for a key. For read-your-writes, pass the `position` of an event: the view then waits up
   * to `wait` (by default 0) for that event, and rejects with `not-yet` if it does not arrive.
   */
  look(payload: { readonly key: string; readonly position?: number; readonly wait?: Micros }): {
    readonly value: unknown;
    /** The highest position that the view has applied. */
    readonly position: number;
  };
  /** Starts a rebuild of the view. Rejects with `rebuilding` if one is in progress. */
  rebuild(payload: Record<never, never>): Record<never, never>;
}

type ProjectionContext<V> = Context<ProjectionState<V>>;

const KEPT = 'kept';
const VIEW = 'view';
const FOLLOWED = 'followed';

/**
 * Creates a projection, the read model of CQRS, which builds a queryable view from an event store and can rebuild it
 * online.
 *
 * Counters: `applied`, `failures`. Histograms, in µs: `lag` (from an event to its application) and `rebuild`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function projection<V>(options: ProjectionOptions<V>): Actor<ProjectionState<V>, ProjectionProtocol> {
  checkOptions(options, OPTIONS, 'projection');
  const projector = new Projector(options);
  return defineModel<ProjectionState<V>, ProjectionProtocol>({
    role: 'projection',
    init: () => projector.fresh(),
    recover: (disk, ctx) => projector.recovered(disk, ctx),
    start(state, ctx) {
      ctx.spawn(projector.works(ctx));
      if (state.beside !== undefined) ctx.spawn(projector.rebuilds(ctx));
    },
    flows: { look: (asked, ctx) => projector.look(asked, ctx) },
    phase: ({ beside }) => (beside === undefined ? 'projection' : 'rebuilding'),
    optionalFlows: {
      rebuild: (_asked, ctx) => projector.rebuild(ctx),
      *ask({ op, key = '' }, ctx): Flow<ComponentResponse> {
        if (op !== 'read')
          throw reject('read-only', `${ctx.self.id} is a read-only view: append an event to change it`);
        const { value } = yield* projector.look({ key }, ctx);
        return { by: ctx.self.id, value };
      },
    },
  });
}

/** The behaviour of a projection. It holds only options, no state. */
class Projector<V> {
  private readonly options: ProjectionOptions<V>;
  private readonly remembersGaps: boolean;
  private readonly keepsTogether: boolean;
  private readonly maxGapOffset: number;
  private readonly gapTimeout: Micros;
  private readonly snapshotEvery: number;
  private readonly batch: number;
  private readonly serviceTime: Sampler;
  private readonly timeout: Micros;
  private readonly lag: Micros;

  constructor(options: ProjectionOptions<V>) {
    const { gaps = 'remembered', checkpoint = 'together', gapTimeout = s(60), timeout = ms(200) } = options;
    this.options = options;
    this.remembersGaps = oneOf(gaps, ['remembered', 'skipped'], 'projection.gaps') === 'remembered';
    this.keepsTogether = oneOf(checkpoint, ['together', 'apart'], 'projection.checkpoint') === 'together';
    this.maxGapOffset = wholeNumber(options.maxGapOffset ?? 10_000, 'projection.maxGapOffset');
    this.gapTimeout = parsePeriod(gapTimeout, 'projection.gapTimeout');
    this.snapshotEvery = wholeNumber(options.snapshotEvery ?? 100, 'projection.snapshotEvery');
    this.batch = wholeNumber(options.batch ?? 100, 'projection.batch');
    this.serviceTime = compile(options.serviceTime ?? { kind: 'constant', value: us(20) }, 'projection.serviceTime');
    this.timeout = parsePeriod(timeout, 'projection.timeout');
    this.lag = parseDuration(options.lag ?? 0, 'projection.lag');
  }

  fresh(): ProjectionState<V> {
    return { ...fresh(this.options), unkept: 0 };
  }

  recovered(disk: DiskView, ctx: ProjectionContext<V>): ProjectionState<V> {
    const start = this.fresh();
    if (this.keepsTogether) return { ...start, ...disk.read<TrackedView<V> & { beside?: Rebuilt<V> }>(KEPT) };
    const followed = disk.read<SubscriptionPosition>(FOLLOWED) ?? start.followed;
    ctx.note(
      `loads its latest view, and resumes after position ${followed.position}, which it saves separately and less often`,
    );
    return { ...start, ...disk.read<TrackedView<V>>(VIEW), followed };
  }

  *works(ctx: ProjectionContext<V>): Flow {
    for (;;) yield* this.advance((state) => state, ctx);
  }

  /** Builds the second view until it has caught up, then switches to it. */
  *rebuilds(ctx: ProjectionContext<V>): Flow {
    for (;;) {
      const { beside } = ctx.state;
      if (beside === undefined) return;
      if (hasCaughtUp(beside, ctx.state)) {
        ctx.update((state) => {
          const { since, ...course } = state.beside as Rebuilt<V>;
          Object.assign(state, course);
          delete state.beside;
          ctx.observe('rebuild', Math.max(0, ctx.clock.wall - since));
        });
        yield* this.tried(this.keep(ctx, true), ctx);
        return;
      }
      yield* this.advance((state) => state.beside as Rebuilt<V>, ctx);
    }
  }

  *rebuild(ctx: ProjectionContext<V>): Flow<Record<never, never>> {
    if (ctx.state.beside !== undefined) throw reject('rebuilding', `${ctx.self.id} is already rebuilding`);
    const { revised } = this.options;
    const since = ctx.clock.wall;
    ctx.update((state) => {
      state.beside = {
        ...fresh(revised ?? this.options),
        ...(revised === undefined ? {} : { isRevised: true }),
        since,
      };
    });
    try {
      yield* this.keep(ctx, true);
    } catch (error) {
      ctx.update((state) => void delete state.beside);
      throw error;
    }
    ctx.spawn(this.rebuilds(ctx));
    return {};
  }

  /** Fetches the next events and applies them to a view. */
  private *advance(courseOf: (state: ProjectionState<V>) => TrackedView<V>, ctx: ProjectionContext<V>): Flow {
    yield* this.tried(this.step(courseOf, ctx), ctx);
  }

  private *tried(work: Flow, ctx: ProjectionContext<V>): Flow {
    if (!(yield* succeeds(work))) {
      ctx.count('failures');
      yield* ctx.sleep(ms(20));
    }
  }

  private *step(courseOf: (state: ProjectionState<V>) => TrackedView<V>, ctx: ProjectionContext<V>): Flow {
    const { gapTimeout, timeout } = this;
    const followedOf = (state: ProjectionState<V>): SubscriptionPosition => courseOf(state).followed;
    const following = { store: this.options.store, followedOf, most: this.batch, gapTimeout, timeout };
    const found = yield* nextEvents(following, ctx);
    if (found.length === 0) return;
    const due = this.lag === 0 ? found : yield* afterLag(found, this.lag, ctx);
    const events = yield* decryptEvents(due, this.options.keys, this.timeout, ctx);
    for (const { id } of events) {
      ctx.announceMessage('taken', id);
      yield* ctx.work(this.serviceTime.sample(ctx.random));
    }
    ctx.update((state) => {
      const course = courseOf(state);
      const { revised } = this.options;
      const rules = course.isRevised === true && revised !== undefined ? revised : this.options;
      if (!this.remembersGaps) noteSkipped(course.followed.position, events, ctx);
      applyEvents(course, events, rules, this.remembersGaps ? this.maxGapOffset : 0);
      state.unkept += events.length;
    });
    ctx.count('applied', events.length);
    for (const { id } of events) ctx.announceMessage('finished', id);
    if (ctx.narrator)
      for (const { id, position } of events) ctx.narrator.say(`applies ${id} from position ${position}`);
    ctx.observe('lag', Math.max(0, ctx.clock.wall - (events.at(-1) as StoredEvent).at));
    ctx.signal('advanced');
    yield* this.keep(ctx, ctx.state.unkept >= this.snapshotEvery);
  }

  private *keep(ctx: ProjectionContext<V>, isDue: boolean): Flow {
    const { unkept: _, followed, beside, ...course } = ctx.state;
    if (!this.keepsTogether) ctx.disk.write(VIEW, course);
    if (isDue) {
      if (!this.keepsTogether) ctx.disk.write(FOLLOWED, followed);
      else ctx.disk.write(KEPT, { ...course, followed, ...(beside === undefined ? {} : { beside }) });
      ctx.update((state) => void (state.unkept = 0));
    }
    if (ctx.disk.unsynced > 0) yield* ctx.disk.fsync();
  }

  *look(
    { key, position = 0, wait = 0 }: Payload<ProjectionProtocol, 'look'>,
    ctx: ProjectionContext<V>,
  ): Flow<{ readonly value: unknown; readonly position: number }> {
    const refusal = { code: 'not-yet', what: `does not have position ${position} yet` };
    yield* untilSignalled({ signal: 'advanced', maxWait: wait, effect: false, refusal }, ctx, ({ followed }) =>
      hasFollowed(followed, position),
    );
    const { view, followed } = ctx.state;
    const value = copyOf(this.options.query(view, key));
    ctx.narrator?.say(`${readSentence(key, value, ctx)}; its view is at position ${followed.position}`);
    return { value, position: followed.position };
  }
}

function noteSkipped(after: number, events: readonly StoredEvent[], ctx: Pick<Context, 'note'>): void {
  for (const [i, { position }] of events.entries()) {
    const next = (events[i - 1]?.position ?? after) + 1;
    if (position > next) ctx.note(`skips position ${next}, which is not committed yet, and goes on from ${position}`);
  }
}

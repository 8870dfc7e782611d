/**
 * A view of all events, kept for questions that the log could answer only by being read: how many of each thing were sold.
 *
 * It follows the global order on its own, and lags behind it. Every `snapshotEvery` events it keeps view and position in one record, and after a crash it
 * goes on from there: each event counts once, although the last ones are read twice. A crash that tears the record costs a new beginning, since the log
 * has everything. Between streams events can come in another order than the global one, so `apply` must not rest on it.
 *
 * Two mistakes can be made. With `gaps: 'skipped'` it asks for what is behind the last position only, and never hears of events that are committed late.
 * With `keeps: 'apart'` it writes the view at once and the position every `snapshotEvery` events, and after a crash counts again what the view has.
 *
 * Asked to `rebuild`, it builds a second view from the first event on, by the `revised` rules if there are any. The running one answers until the second has
 * seen all that it has seen; then they change places. Both share the processor, and a crash takes neither back further than to the last record.
 */
import {
  CallError,
  checkOptions,
  compile,
  copyOf,
  defineActor,
  ms,
  oneOf,
  parsePeriod,
  reject,
  s,
  us,
  wholeNumber,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  DiskView,
  Distribution,
  Duration,
  Flow,
  Micros,
  NodeRef,
  OptionFields,
  Payload,
  Sampler,
} from '../../sim/index.ts';
import type { ComponentResponse, ComponentProtocol } from '../base/component-request.ts';
import { untilSignalled } from '../base/wait-for-signal.ts';
import { fresh, isAsFar, take, type Course, type Rebuilt } from './course.ts';
import type { Fold } from './fold.ts';
import { hasFollowed, type Followed } from './followed.ts';
import { nextEvents } from './next-events.ts';
import type { KeyStoreProtocol } from './key-store.ts';
import { opened } from './sealed.ts';
import type { EventStoreProtocol, StoredEvent } from './stored-event.ts';

export interface ProjectionOptions<V> extends Fold<V> {
  readonly store: NodeRef<EventStoreProtocol>;
  /** What the view says of a key. */
  readonly look: (view: V, key: string) => unknown;
  /** The rules of views that are built anew. Default: the same. */
  readonly revised?: Fold<V>;
  /** Opens what events tell of persons: `personal` has a `value` unless the person is forgotten. */
  readonly keys?: NodeRef<KeyStoreProtocol>;
  /** What becomes of positions without an event. Default `remembered`. */
  readonly gaps?: 'remembered' | 'skipped';
  /** How far behind the last position a gap is remembered, at least 1. Default 10,000. */
  readonly maxGapOffset?: number;
  /** How long a gap is remembered, above 0. It must outlast the longest transaction. Default 60 s. */
  readonly gapTimeout?: Duration;
  /** Whether view and position are one record. Default `together`. */
  readonly keeps?: 'together' | 'apart';
  /** Events from one record to the next, at least 1. Default 100. */
  readonly snapshotEvery?: number;
  /** Most events of one request, at least 1. Default 100. */
  readonly batch?: number;
  /** What an event takes of the CPU. Default 20 µs. */
  readonly service?: Distribution;
  /** Of a request to the store, beside the time that the store waits for events; above 0. Default 200 ms. */
  readonly deadline?: Duration;
}

const OPTIONS: OptionFields<ProjectionOptions<unknown>> = {
  store: 'the node of an event store',
  initial: 'a function that makes the view before the first event',
  apply: 'a function that changes a view by an event',
  look: 'a function from a view and a key to what is there',
  revised: true,
  keys: true,
  gaps: true,
  maxGapOffset: true,
  gapTimeout: true,
  keeps: true,
  snapshotEvery: true,
  batch: true,
  service: true,
  deadline: true,
};

export interface ProjectionState<V> extends Course<V> {
  /** Events since the last record. */
  unkept: number;
  beside?: Rebuilt<V>;
}

export interface ProjectionProtocol extends ComponentProtocol {
  /**
   * What the view says of a key. With `position` it has the event there, such as the one that the asker has just written; refused with `not-yet` when
   * that takes longer than `wait`, 0 unless given.
   */
  look(payload: { readonly key: string; readonly position?: number; readonly wait?: Micros }): {
    readonly value: unknown;
    /** The last event of the view. */
    readonly position: number;
  };
  /** Begins to build the view anew. Refused with `rebuilding` while that is going on. */
  rebuild(payload: Record<never, never>): Record<never, never>;
}

type ProjectionContext<V> = Context<ProjectionState<V>>;

const [KEPT, VIEW, FOLLOWED] = ['kept', 'view', 'followed'];

/** Counters: applied, failures. Histograms, µs: `lag` from an event to its view, and `rebuild`. Throws ConfigError. */
export function projection<V>(options: ProjectionOptions<V>): Actor<ProjectionState<V>, ProjectionProtocol> {
  checkOptions(options, OPTIONS, 'projection');
  const projector = new Projector(options);
  return defineActor<ProjectionState<V>, ProjectionProtocol>({
    role: 'projection',
    init: () => projector.fresh(),
    recover: (disk) => projector.recovered(disk),
    start(state, ctx) {
      ctx.spawn(projector.works(ctx));
      if (state.beside !== undefined) ctx.spawn(projector.rebuilds(ctx));
    },
    flows: { look: (asked, ctx) => projector.look(asked, ctx) },
    phase: ({ beside }) => (beside === undefined ? 'projection' : 'rebuilding'),
    doors: {
      rebuild: (_asked, ctx) => projector.rebuild(ctx),
      *ask({ op, key = '' }, ctx): Flow<ComponentResponse> {
        if (op !== 'read') throw reject('read-only', `${ctx.self.id} is a view: it changes by events only`);
        const { value } = yield* projector.look({ key }, ctx);
        return { by: ctx.self.id, value };
      },
    },
  });
}

/** Holds options only. */
class Projector<V> {
  private readonly options: ProjectionOptions<V>;
  private readonly remembersGaps: boolean;
  private readonly keepsTogether: boolean;
  private readonly maxGapOffset: number;
  private readonly gapTimeout: Micros;
  private readonly snapshotEvery: number;
  private readonly batch: number;
  private readonly service: Sampler;
  private readonly deadline: Micros;

  constructor(options: ProjectionOptions<V>) {
    const { gaps = 'remembered', keeps = 'together', gapTimeout = s(60), deadline = ms(200) } = options;
    this.options = options;
    this.remembersGaps = oneOf(gaps, ['remembered', 'skipped'], 'projection.gaps') === 'remembered';
    this.keepsTogether = oneOf(keeps, ['together', 'apart'], 'projection.keeps') === 'together';
    this.maxGapOffset = wholeNumber(options.maxGapOffset ?? 10_000, 'projection.maxGapOffset');
    this.gapTimeout = parsePeriod(gapTimeout, 'projection.gapTimeout');
    this.snapshotEvery = wholeNumber(options.snapshotEvery ?? 100, 'projection.snapshotEvery');
    this.batch = wholeNumber(options.batch ?? 100, 'projection.batch');
    this.service = compile(options.service ?? { kind: 'constant', value: us(20) }, 'projection.service');
    this.deadline = parsePeriod(deadline, 'projection.deadline');
  }

  fresh(): ProjectionState<V> {
    return { ...fresh(this.options), unkept: 0 };
  }

  recovered(disk: DiskView): ProjectionState<V> {
    const start = this.fresh();
    if (this.keepsTogether) return { ...start, ...disk.read<Course<V> & { beside?: Rebuilt<V> }>(KEPT) };
    return { ...start, ...disk.read<Course<V>>(VIEW), followed: disk.read<Followed>(FOLLOWED) ?? start.followed };
  }

  *works(ctx: ProjectionContext<V>): Flow {
    for (;;) yield* this.advance((state) => state, ctx);
  }

  /** Builds the second view, until it takes the place of the first. */
  *rebuilds(ctx: ProjectionContext<V>): Flow {
    for (;;) {
      const { beside } = ctx.state;
      if (beside === undefined) return;
      if (isAsFar(beside, ctx.state)) {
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
    if (ctx.state.beside !== undefined) throw reject('rebuilding', `${ctx.self.id} is at it`);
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

  /** Takes the next events into a view. */
  private *advance(courseOf: (state: ProjectionState<V>) => Course<V>, ctx: ProjectionContext<V>): Flow {
    yield* this.tried(this.step(courseOf, ctx), ctx);
  }

  private *tried(work: Flow, ctx: ProjectionContext<V>): Flow {
    try {
      yield* work;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
      yield* ctx.sleep(ms(20));
    }
  }

  private *step(courseOf: (state: ProjectionState<V>) => Course<V>, ctx: ProjectionContext<V>): Flow {
    const { gapTimeout, deadline } = this;
    const followedOf = (state: ProjectionState<V>): Followed => courseOf(state).followed;
    const following = { store: this.options.store, followedOf, most: this.batch, gapTimeout, deadline };
    const found = yield* nextEvents(following, ctx);
    if (found.length === 0) return;
    const events = yield* opened(found, this.options.keys, this.deadline, ctx);
    for (const _ of events) yield* ctx.work(this.service.sample(ctx.random));
    ctx.update((state) => {
      const course = courseOf(state);
      const { revised } = this.options;
      const rules = course.isRevised === true && revised !== undefined ? revised : this.options;
      take(course, events, rules, this.remembersGaps ? this.maxGapOffset : 0);
      state.unkept += events.length;
    });
    ctx.count('applied', events.length);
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
    yield* untilSignalled({ signal: 'advanced', patience: wait, effect: false, refusal }, ctx, ({ followed }) =>
      hasFollowed(followed, position),
    );
    const { view, followed } = ctx.state;
    return { value: copyOf(this.options.look(view, key)), position: followed.position };
  }
}

/**
 * A user who browses profiles on a phone and likes some of them.
 *
 * The phone prefetches a few profiles and requests more when they run out. It sends the position of its last swipe and
 * waits for a view that includes it. With `asks: 'any-view'` it accepts a stale view, and may show a profile again. A
 * restarted phone can do the same once.
 *
 * A prefetched profile may belong to a user who has since blocked this one. With `pairs`, the phone checks that first.
 */
import {
  CallError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  fixedBackoff,
  ms,
  oneOf,
  parseDuration,
  checkFraction,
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
import type { CommandProtocol } from '../event-sourcing/command-server.ts';
import type { ProjectionProtocol } from '../event-sourcing/projection.ts';
import type { EventStoreProtocol } from '../event-sourcing/stored-event.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { pairOf, type SwipeCommand } from './pair-events.ts';

export interface SwiperOptions {
  /** The name of the user. */
  readonly name: string;
  /** The node that accepts swipes. */
  readonly swipes: NodeRef<CommandProtocol<SwipeCommand>>;
  /** The view that returns unseen profiles for a user name. */
  readonly profiles: NodeRef<ProjectionProtocol>;
  /**
   * Whether the view must include the user's own swipes (read your writes), or may be stale.
   * @defaultValue `'own-swipes'`
   */
  readonly asks?: 'own-swipes' | 'any-view';
  /**
   * The time spent on each profile.
   * @defaultValue Exponential with a mean of 200 ms.
   */
  readonly look?: Distribution;
  /**
   * The fraction of profiles that the user likes, from 0 to 1.
   * @defaultValue `0.5`
   */
  readonly likes?: number;
  /**
   * The fraction of likes that are undone immediately, from 0 to 1.
   * @defaultValue `0`
   */
  readonly regrets?: number;
  /**
   * The fraction of profiles that the user blocks instead of swiping, from 0 to 1.
   * @defaultValue `0`
   */
  readonly blocks?: number;
  /**
   * The event store in which the phone looks for a block before it shows a profile. While the store does not respond, it
   * shows nothing.
   * @defaultValue Prefetched profiles are shown without a check.
   */
  readonly pairs?: NodeRef<EventStoreProtocol>;
  /**
   * Whether to also record each fetched deck as a `browse` operation, and each displayed profile as `show`.
   * @defaultValue `false`
   */
  readonly recordsViews?: boolean;
  /**
   * The time on the phone's clock at which browsing starts.
   * @defaultValue `0`
   */
  readonly from?: Duration;
  /**
   * The time on the phone's clock after which no profile is shown.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const OPTIONS: OptionFields<SwiperOptions> = {
  name: 'the name of the user',
  swipes: 'the node that accepts swipes',
  profiles: 'the node of a view that shows profiles',
  asks: true,
  look: true,
  likes: true,
  regrets: true,
  blocks: true,
  pairs: true,
  recordsViews: true,
  from: true,
  until: true,
};

export interface SwiperState {
  /** The profiles to show next. */
  deck: string[];
  /** The global position of the user's last swipe in the event store. */
  position: number;
  swipes: number;
  /**
   * The incarnation id, which prefixes idempotency keys after a crash. Before the first crash, the user's name is the
   * prefix.
   */
  readonly life?: string;
}

type SwiperContext = Context<SwiperState>;

const DEADLINE = ms(300);
/** A swipe has an idempotency key, so it can be retried until there is a response. */
const RETRY = fixedBackoff({ attempts: 100, base: ms(100), retryable: ({ code }) => code !== 'matched' });

const fresh = (): SwiperState => ({ deck: [], position: 0, swipes: 0 });

/**
 * Creates a client that swipes through profiles. It records each as a `swipe` operation keyed by the profile, each
 * withdrawn like as `undo`, and each block as `block`.
 * @throws ConfigError if an option is invalid.
 */
export function swiper(options: SwiperOptions): Actor<SwiperState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'swiper');
  const phone = new Phone(options);
  return defineModel<SwiperState, Record<never, never>>({
    role: 'phone',
    init: fresh,
    recover: (_disk, ctx) => ({ ...fresh(), life: nextIncarnation(ctx) }),
    start: (_state, ctx) => ctx.spawn(phone.browse(ctx)),
  });
}

/** Implements the phone's flows. Holds configuration only, no simulation state. */
class Phone {
  private readonly options: SwiperOptions;
  private readonly namesLast: boolean;
  private readonly look: Sampler;
  private readonly likes: number;
  private readonly regrets: number;
  private readonly blocks: number;
  private readonly from: Micros;
  private readonly until: Micros;

  constructor(options: SwiperOptions) {
    this.options = options;
    this.namesLast = oneOf(options.asks ?? 'own-swipes', ['own-swipes', 'any-view'], 'swiper.asks') === 'own-swipes';
    this.look = compile(options.look ?? exponential({ mean: ms(200) }), 'swiper.look');
    this.likes = checkFraction(options.likes ?? 0.5, 'swiper.likes');
    this.regrets = checkFraction(options.regrets ?? 0, 'swiper.regrets');
    this.blocks = checkFraction(options.blocks ?? 0, 'swiper.blocks');
    this.from = parseDuration(options.from ?? 0, 'swiper.from');
    this.until = options.until === undefined ? Infinity : parseDuration(options.until, 'swiper.until');
  }

  *browse(ctx: SwiperContext): Flow {
    const early = this.from - ctx.clock.monotonic;
    if (early > 0) yield* ctx.sleep(early);
    while (ctx.clock.monotonic < this.until) {
      const of = ctx.update(({ deck }) => deck.shift());
      if (of === undefined) yield* this.ask(ctx);
      else if (yield* this.mayShow(of, ctx)) yield* this.show(of, ctx);
    }
  }

  private *ask(ctx: SwiperContext): Flow {
    const { name: key, profiles } = this.options;
    const own = this.namesLast ? { position: ctx.state.position, wait: DEADLINE } : {};
    const record = this.recorder('browse', '', ctx);
    try {
      const { value } = yield* ctx.call(profiles, 'look', { key, ...own }, { timeout: 2 * DEADLINE });
      ctx.update((state) => void (state.deck = [...(value as readonly string[])]));
      record('ok', value);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      record('fail', error.code);
    }
    if (ctx.state.deck.length === 0) yield* ctx.sleep(DEADLINE);
  }

  /** Starts an operation if views are recorded, and returns the function that completes it. */
  private recorder(f: string, key: string, ctx: SwiperContext): (outcome: 'ok' | 'fail', output?: unknown) => void {
    const { name, recordsViews = false } = this.options;
    if (!recordsViews) return () => undefined;
    const operation = ctx.invoked({ f, key, input: name });
    return (outcome, output) => void ctx.completed(operation, outcome, output);
  }

  /** Returns false if either user has blocked the other, or if that is unknown. The next deck has the profile again then. */
  private *mayShow(of: string, ctx: SwiperContext): Flow<boolean> {
    const { name, pairs } = this.options;
    const record = this.recorder('show', of, ctx);
    let obstacle: string | undefined;
    try {
      const read = pairs && (yield* ctx.call(pairs, 'read', { stream: pairOf(name, of) }, { timeout: DEADLINE }));
      if (read?.events.some(({ type }) => type === 'blocked') === true) obstacle = 'blocked';
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      obstacle = error.code;
    }
    record(obstacle === undefined ? 'ok' : 'fail', obstacle);
    // The view may offer this profile again at once, until it has caught up.
    if (obstacle !== undefined && ctx.state.deck.length === 0) yield* ctx.sleep(DEADLINE);
    return obstacle === undefined;
  }

  private *show(of: string, ctx: SwiperContext): Flow {
    yield* ctx.sleep(this.look.sample(ctx.random));
    if (this.blocks > 0 && ctx.random.chance(this.blocks)) return yield* this.swipe('block', of, ctx);
    const isLiked = ctx.random.chance(this.likes);
    yield* this.swipe(isLiked ? 'like' : 'pass', of, ctx);
    if (isLiked && ctx.random.chance(this.regrets)) yield* this.swipe('undo', of, ctx);
  }

  private *swipe(does: SwipeCommand['does'], of: string, ctx: SwiperContext): Flow {
    const { name: by, swipes } = this.options;
    const n = ctx.update((state) => ++state.swipes);
    const operation = ctx.invoked({
      f: does === 'undo' || does === 'block' ? does : 'swipe',
      key: of,
      input: `${by} ${does} ${of}`,
    });
    const payload = { stream: pairOf(by, of), operation: `${ctx.state.life ?? by}-${n}`, command: { does, by, of } };
    try {
      const { position } = yield* ctx.call(swipes, 'command', payload, { timeout: DEADLINE, retry: RETRY });
      ctx.update((state) => void (state.position = Math.max(position, state.position)));
      ctx.completed(operation, 'ok');
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
    }
  }
}

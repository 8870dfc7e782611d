/**
 * Somebody who looks through profiles on his phone, and likes some of them.
 *
 * The phone keeps a few profiles to show, and asks for more when they are over. It says which swipe was its last, and waits for a view that has it; with
 * `asks: 'any-view'` it takes what it gets, and shows profiles again whose swipes the view has not heard of. So does a phone that has been restarted, once.
 */
import {
  CallError,
  checkOptions,
  compile,
  defineActor,
  exponential,
  fixedBackoff,
  ms,
  oneOf,
  parseDuration,
  shareOf,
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
import type { CommandProtocol } from '../event-sourcing/command-server.ts';
import type { ProjectionProtocol } from '../event-sourcing/projection.ts';
import { nextLife } from '../base/next-incarnation.ts';
import { pairOf, type SwipeCommand } from './pair-events.ts';

export interface SwiperOptions {
  readonly name: string;
  /** Where swipes go. */
  readonly swipes: NodeRef<CommandProtocol<SwipeCommand>>;
  /** A view that is looked at by a person's name, and shows profiles. */
  readonly profiles: NodeRef<ProjectionProtocol>;
  /** Default `own-swipes`. */
  readonly asks?: 'own-swipes' | 'any-view';
  /** How long a profile is looked at. Default exponential with mean 200 ms. */
  readonly look?: Distribution;
  /** Share of profiles that are liked, 0…1. Default 0.5. */
  readonly likes?: number;
  /** Share of likes that are taken back at once, 0…1. Default 0. */
  readonly regrets?: number;
  /** No profile is shown before, on its own clock. Default 0. */
  readonly from?: Duration;
  /** No profile is shown after that, on its own clock. Default: goes on for ever. */
  readonly until?: Duration;
}

const OPTIONS: OptionFields<SwiperOptions> = {
  name: 'whose phone it is',
  swipes: 'the node that takes swipes',
  profiles: 'the node of a view that shows profiles',
  asks: true,
  look: true,
  likes: true,
  regrets: true,
  from: true,
  until: true,
};

export interface SwiperState {
  /** Profiles that are shown next. */
  deck: string[];
  /** Where its last swipe stands in the order of all. */
  position: number;
  swipes: number;
  /** Names its swipes after a crash: those of its first life are named after its owner. */
  readonly life?: string;
}

type SwiperContext = Context<SwiperState>;

const DEADLINE = ms(300);
/** A swipe has a name, and can be sent again until it is answered. */
const RETRY = fixedBackoff({ attempts: 100, base: ms(100), retryable: ({ code }) => code !== 'matched' });

const fresh = (): SwiperState => ({ deck: [], position: 0, swipes: 0 });

/** The actor. Records each profile as an operation `swipe` whose key it is, and each like that is taken back as `undo`. Throws ConfigError. */
export function swiper(options: SwiperOptions): Actor<SwiperState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'swiper');
  const phone = new Phone(options);
  return defineActor<SwiperState, Record<never, never>>({
    role: 'phone',
    init: fresh,
    recover: (_disk, ctx) => ({ ...fresh(), life: nextLife(ctx) }),
    start: (_state, ctx) => ctx.spawn(phone.browse(ctx)),
  });
}

/** Holds options only. */
class Phone {
  private readonly options: SwiperOptions;
  private readonly namesLast: boolean;
  private readonly look: Sampler;
  private readonly likes: number;
  private readonly regrets: number;
  private readonly from: Micros;
  private readonly until: Micros;

  constructor(options: SwiperOptions) {
    this.options = options;
    this.namesLast = oneOf(options.asks ?? 'own-swipes', ['own-swipes', 'any-view'], 'swiper.asks') === 'own-swipes';
    this.look = compile(options.look ?? exponential({ mean: ms(200) }), 'swiper.look');
    this.likes = shareOf(options.likes ?? 0.5, 'swiper.likes');
    this.regrets = shareOf(options.regrets ?? 0, 'swiper.regrets');
    this.from = parseDuration(options.from ?? 0, 'swiper.from');
    this.until = options.until === undefined ? Infinity : parseDuration(options.until, 'swiper.until');
  }

  *browse(ctx: SwiperContext): Flow {
    const early = this.from - ctx.clock.monotonic;
    if (early > 0) yield* ctx.sleep(early);
    while (ctx.clock.monotonic < this.until) {
      const of = ctx.update(({ deck }) => deck.shift());
      if (of === undefined) yield* this.ask(ctx);
      else yield* this.show(of, ctx);
    }
  }

  private *ask(ctx: SwiperContext): Flow {
    const { name: key, profiles } = this.options;
    const own = this.namesLast ? { position: ctx.state.position, wait: DEADLINE } : {};
    try {
      const { value } = yield* ctx.call(profiles, 'look', { key, ...own }, { deadline: 2 * DEADLINE });
      ctx.update((state) => void (state.deck = [...(value as readonly string[])]));
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
    }
    if (ctx.state.deck.length === 0) yield* ctx.sleep(DEADLINE);
  }

  private *show(of: string, ctx: SwiperContext): Flow {
    yield* ctx.sleep(this.look.sample(ctx.random));
    const isLiked = ctx.random.chance(this.likes);
    yield* this.swipe(isLiked ? 'like' : 'pass', of, ctx);
    if (isLiked && ctx.random.chance(this.regrets)) yield* this.swipe('undo', of, ctx);
  }

  private *swipe(does: SwipeCommand['does'], of: string, ctx: SwiperContext): Flow {
    const { name: by, swipes } = this.options;
    const n = ctx.update((state) => ++state.swipes);
    const operation = ctx.invoked({ f: does === 'undo' ? 'undo' : 'swipe', key: of, input: `${by} ${does} ${of}` });
    const payload = { stream: pairOf(by, of), operation: `${ctx.state.life ?? by}-${n}`, command: { does, by, of } };
    try {
      const { position } = yield* ctx.call(swipes, 'command', payload, { deadline: DEADLINE, retry: RETRY });
      ctx.update((state) => void (state.position = Math.max(position, state.position)));
      ctx.completed(operation, 'ok');
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
    }
  }
}

/** The closed loop of a single user: pause, perform one operation, and repeat. */
import type { Context, Flow, Sampler } from '../../sim/index.ts';
import type { ClientPlan, KeptOperation } from '../../sim/internal.ts';

export interface Pace {
  /** The think time before each operation. */
  readonly pause: Sampler;
  /** The time in µs on the client's monotonic clock from which no operation starts. `Infinity` means no limit. */
  readonly until: number;
  /**
   * The maximum number of operations.
   * @defaultValue No limit.
   */
  readonly most?: number;
}

export function* sequentialLoop(
  { pause, until, most = Infinity }: Pace,
  ctx: Pick<Context, 'sleep' | 'random' | 'clock' | 'operationPlan'>,
  next: () => Flow<unknown>,
): Flow {
  const plan = ctx.operationPlan();
  plan?.track(ctx.random);
  if (plan?.kept !== undefined)
    return yield* keptLoop(plan, undefined, ctx, (kept) => {
      plan.draws = kept.draws ?? plan.draws;
      plan.start(kept);
      return next();
    });
  for (let begun = 0; begun < most; begun++) {
    yield* ctx.sleep(pause.sample(ctx.random));
    if (ctx.clock.monotonic >= until) return;
    plan?.start({ n: plan.count++, at: ctx.clock.monotonic, draws: plan.draws });
    yield* next();
  }
}

/** Performs the operations that shrinking has left to a user, each at its time. `perform` must mark them as started. */
export function* keptLoop(
  plan: ClientPlan,
  user: number | undefined,
  ctx: Pick<Context, 'sleep' | 'clock'>,
  perform: (kept: KeptOperation) => Flow<unknown>,
): Flow {
  for (let kept = plan.nextOf(user); kept !== undefined; kept = plan.nextOf(user)) {
    const wait = Math.round((kept.at ?? 0) - ctx.clock.monotonic);
    if (wait > 0) yield* ctx.sleep(wait);
    yield* perform(kept);
  }
}

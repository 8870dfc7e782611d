/** The closed loop of a single user: pause, perform one operation, and repeat. */
import type { Context, Flow, Sampler } from '../../sim/index.ts';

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
  ctx: Pick<Context, 'sleep' | 'random' | 'clock'>,
  next: () => Flow<unknown>,
): Flow {
  for (let begun = 0; begun < most; begun++) {
    yield* ctx.sleep(pause.sample(ctx.random));
    if (ctx.clock.monotonic >= until) return;
    yield* next();
  }
}

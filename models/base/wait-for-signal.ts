/** Helpers that wait for a signal or for the condition that it announces. */
import { CallError, reject, type Context, type Duration, type Flow, type Micros } from '../../sim/index.ts';

export interface Wait {
  readonly signal: string;
  readonly maxWait: Micros;
  /** True if the request may still take effect after the wait times out. */
  readonly effect: boolean;
  /**
   * The rejection to throw when the wait times out.
   * @defaultValue The code `no-quorum`.
   */
  readonly refusal?: { readonly code: string; readonly what: string };
}

const NO_QUORUM = { code: 'no-quorum', what: 'gave up waiting for a quorum' };

/**
 * Waits until `reached` returns true, checking again whenever `signal` is raised. After `maxWait` it rejects the
 * request, definitely unless `effect` is set. An exception from `reached` ends the wait.
 */
export function* untilSignalled<S>(
  { signal, maxWait, effect, refusal: { code, what } = NO_QUORUM }: Wait,
  ctx: Context<S>,
  reached: (state: S) => boolean,
): Flow {
  const deadline = ctx.clock.monotonic + maxWait;
  while (!reached(ctx.state)) {
    const left = deadline - ctx.clock.monotonic;
    if (left <= 0) throw reject(code, `${ctx.self.id} ${what}`, undefined, !effect);
    // After a timeout, the next iteration throws the rejection.
    yield* signalWithin(signal, left, ctx);
  }
}

/** Waits until the signal is raised or `time` has elapsed. */
export function* signalWithin(signal: string, time: Duration, ctx: Pick<Context, 'wait'>): Flow {
  try {
    yield* ctx.wait(signal, time);
  } catch (error) {
    if (!(error instanceof CallError && error.kind === 'timeout')) throw error;
  }
}

/** Waits for a signal until the deadline. Returns false, without waiting, if the deadline has already passed. */
export function* signalBefore(signal: string, deadline: Micros, ctx: Pick<Context, 'wait' | 'clock'>): Flow<boolean> {
  const left = deadline - ctx.clock.monotonic;
  if (left <= 0) return false;
  yield* signalWithin(signal, left, ctx);
  return true;
}

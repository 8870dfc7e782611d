/**
 * A token bucket rate limiter whose rate an operator can change while it runs.
 *
 * A new rate is acknowledged once it is on disk, so it survives a restart. The bucket keeps its tokens up to the new
 * capacity. Raising the limit therefore releases no burst, which matters when the limit protects a cold cache.
 */
import { checkOptions, defineModel, parsePeriod, s } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Micros, OptionFields } from '../../sim/index.ts';
import { readDurable, writeDurable } from '../deployment/durable-value.ts';
import { GATE_OPTIONS, Gate, openGate, type GateOptions, type GateState } from './gate.ts';
import type { LimiterPolicy } from './policy.ts';
import { tokenBucket, type TokenBucketState } from './token-bucket.ts';

/** A limit of `rate` requests per period. The bucket holds the same number of tokens. A rate of 0 rejects every request. */
export interface AdjustedLimit {
  readonly rate: number;
  /**
   * The period that `rate` refers to.
   * @defaultValue `'1s'`
   */
  readonly per?: Duration;
}

export interface AdjustableLimiterProtocol {
  /** Replaces the limit. */
  setLimit(limit: AdjustedLimit): void;
}

export interface AdjustableLimiterOptions<P> extends Omit<GateOptions<P>, 'keyOf'> {
  /** The limit until the first `setLimit`. It applies to all requests together. */
  readonly limit: AdjustedLimit;
}

const { keyOf: _keyOf, ...SHARED_OPTIONS } = GATE_OPTIONS;
const OPTIONS: OptionFields<AdjustableLimiterOptions<never>> = { ...SHARED_OPTIONS, limit: 'an object with a rate' };

export interface AdjustableLimiterState extends GateState {
  rate: number;
  per: Micros;
  bucket: TokenBucketState;
}

type Limit = Pick<AdjustableLimiterState, 'rate' | 'per'>;

const FILE = 'limit';

/**
 * Creates a rate limiter that also accepts the message `setLimit`. Counters: `admitted`, `limited`, `enqueued`. Gauge:
 * `limit`, in requests per second.
 * @throws ConfigError if an option is invalid.
 */
export function adjustableLimiter<P>(
  options: AdjustableLimiterOptions<P>,
): Actor<AdjustableLimiterState, P & AdjustableLimiterProtocol> {
  checkOptions(options, OPTIONS, 'limiter');
  const policies = new Map<string, LimiterPolicy<TokenBucketState>>();
  const policyOf = ({ rate, per }: Limit): LimiterPolicy<TokenBucketState> => {
    const key = `${rate}/${per}`;
    if (!policies.has(key)) policies.set(key, tokenBucket({ rate: rate === 0 ? 1 : rate, per }));
    return policies.get(key) as LimiterPolicy<TokenBucketState>;
  };
  const checked = ({ rate, per = s(1) }: AdjustedLimit): Limit => {
    const period = parsePeriod(per, 'limiter.limit.per');
    return { rate: Math.min(rate, policyOf({ rate, per: period }).limit), per: period };
  };
  const first = checked(options.limit);
  const gate = new Gate<AdjustableLimiterState>(options, ({ cost }, ctx) =>
    ctx.update((state) => {
      const now = ctx.clock.monotonic;
      if (state.rate === 0) state.bucket = { level: 0, at: now };
      return { ...policyOf(state).admit(state.bucket, now, cost), limit: state.rate };
    }),
  );
  const boot = (limit: Limit, ctx: Context<AdjustableLimiterState>): AdjustableLimiterState => ({
    ...openGate(),
    ...limit,
    bucket: policyOf(limit).init(ctx.clock.monotonic),
  });
  const measure = ({ rate, per }: Limit, ctx: Context<AdjustableLimiterState>): void => {
    const perSecond = (rate * s(1)) / per;
    ctx.gauge('limit', perSecond);
    if (options.costOf === undefined) ctx.resource('rate limit', perSecond).resize(perSecond);
  };
  const actor = defineModel<AdjustableLimiterState, AdjustableLimiterProtocol>({
    role: options.role ?? 'limiter',
    init: (ctx) => boot(first, ctx),
    recover: (_disk, ctx) => boot(readDurable<Limit>(ctx, FILE) ?? first, ctx),
    start: measure,
    flows: {
      *setLimit(order, ctx) {
        const limit = checked(order);
        yield* writeDurable(ctx, FILE, limit);
        const now = ctx.clock.monotonic;
        ctx.update((state) => {
          const { admitted, remaining } = policyOf(state).admit({ ...state.bucket }, now, 1);
          const tokens = Math.min(limit.rate, remaining + Number(admitted));
          Object.assign(state, limit, { bucket: { level: tokens * limit.per, at: now } });
        });
        measure(limit, ctx);
      },
    },
    forward: (message, payload, ctx) => gate.forward(message, payload, ctx),
    controlMessages: ['health', 'setLimit'],
  });
  return actor as unknown as Actor<AdjustableLimiterState, P & AdjustableLimiterProtocol>;
}

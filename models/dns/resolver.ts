/**
 * A caching resolver that queries name servers on behalf of many clients and caches answers for their TTL. Some
 * resolvers cache longer (`minTtl`), so their clients keep using a dead address long after others have left it.
 *
 * With Poisson queries, a of them per TTL T, the fraction answered with data from s ago is a/(1 + a) · (1 − s/T).
 *
 * Stale answers follow RFC 8767, except that a query waits for every name server's timeout instead of 1.8 s. There is no
 * negative caching (RFC 2308) and no maximum TTL.
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineModel,
  durationText,
  parseDuration,
  parsePeriod,
  reject,
  s,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { clockOf } from '../base/clock-option.ts';
import type { NameAnswer, NameQuestion, ResolverProtocol } from './dns-protocol.ts';

export interface ResolverOptions {
  /** The name servers, which are tried in order until one responds. */
  readonly servers: readonly NodeRef<ResolverProtocol>[];
  /**
   * The minimum time for which answers are cached, regardless of their TTL.
   * @defaultValue `0`
   */
  readonly minTtl?: Duration;
  /**
   * How long expired answers are served while no name server responds (RFC 8767). Many resolvers use a day.
   * After a failed query, they are served at once for 30 s before the name servers are tried again.
   * @defaultValue `0`
   */
  readonly staleFor?: Duration;
  /**
   * The clock of expiry times. With `wall`, as in BIND and Unbound, a jump shortens or extends the TTL of cached
   * answers.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
  /**
   * The timeout for each query to a name server. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'resolver'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<ResolverOptions> = {
  servers: 'a list of name servers',
  minTtl: true,
  staleFor: true,
  clock: true,
  timeout: true,
  role: true,
};

/** RFC 8767 recommends this time both as the TTL of a stale answer and as the pause after a failed query. */
const STALE_PERIOD = s(30);

export interface ResolverState {
  /** The cached answers, by name and client region. */
  answers: Map<string, NameAnswer & { readonly expires: Micros; recheckAt?: Micros }>;
}

function serveStale({ addresses }: NameAnswer, ctx: Context<ResolverState>): NameAnswer {
  ctx.count('stale');
  return { addresses, ttl: STALE_PERIOD };
}

/**
 * Creates a DNS resolver that caches answers for their TTL and can serve stale ones. Counters: `hits`, `misses`,
 * `stale`.
 * @throws ConfigError if an option is invalid.
 */
export function resolver(options: ResolverOptions): Actor<ResolverState, ResolverProtocol> {
  checkOptions(options, OPTIONS, 'resolver');
  const { servers, role = 'resolver' } = options;
  const holds = parseDuration(options.minTtl ?? 0, 'resolver.minTtl');
  const staleFor = parseDuration(options.staleFor ?? 0, 'resolver.staleFor');
  const clock = clockOf(options, 'monotonic', 'resolver');
  const timeout = parsePeriod(options.timeout ?? s(1), 'resolver.timeout');

  function* asked(question: NameQuestion, ctx: Context<ResolverState>): Flow<NameAnswer> {
    let failure = reject('unreachable', 'no name server');
    for (const server of servers) {
      try {
        return yield* ctx.call(server, 'resolve', question, { timeout });
      } catch (error) {
        if (!(error instanceof CallError) || error.code === 'no-such-name') throw error;
        failure = error;
      }
    }
    throw failure;
  }

  function* resolve(question: NameQuestion, ctx: Context<ResolverState>): Flow<NameAnswer> {
    const key = `${question.name} ${question.from}`;
    const now = ctx.clock[clock];
    const known = copyOf(ctx.state.answers.get(key));
    if (known !== undefined && now < known.expires) {
      ctx.count('hits');
      if (holds > known.ttl && now > known.expires - holds + known.ttl)
        ctx.note(
          `serves ${question.name} from its cache after the TTL of ${durationText(known.ttl)}: it keeps records for at least ${durationText(holds)}`,
        );
      return { addresses: known.addresses, ttl: known.expires - now };
    }
    if (known?.recheckAt !== undefined && now < known.recheckAt) return serveStale(known, ctx);
    ctx.count('misses');
    try {
      const answer = yield* asked(question, ctx);
      const ttl = Math.max(answer.ttl, holds);
      const expires = ctx.clock[clock] + ttl;
      ctx.update(({ answers }) => answers.set(key, { ...copyOf(answer), expires }) && undefined);
      return { addresses: answer.addresses, ttl };
    } catch (error) {
      if (!(error instanceof CallError) || known === undefined || now >= known.expires + staleFor) throw error;
      if (error.code === 'no-such-name') {
        ctx.update(({ answers }) => void answers.delete(key));
        throw error;
      }
      const recheckAt = Math.min(ctx.clock[clock] + STALE_PERIOD, known.expires + staleFor);
      ctx.update(({ answers }) => {
        const cached = answers.get(key);
        // A concurrent query may have refreshed the answer.
        if (cached?.expires === known.expires) cached.recheckAt = recheckAt;
      });
      return serveStale(known, ctx);
    }
  }

  return defineModel<ResolverState, ResolverProtocol>({
    role,
    init: () => ({ answers: new Map() }),
    flows: { resolve },
  });
}

/**
 * A caching resolver that queries name servers on behalf of many clients and caches answers for their TTL. Some
 * resolvers cache longer (`minTtl`), so their clients keep using a dead address long after others have left it.
 *
 * With Poisson queries, a of them per TTL T, the fraction answered with data from s ago is a/(1 + a) · (1 − s/T).
 */
import {
  CallError,
  checkOptions,
  copyOf,
  defineActor,
  parseDuration,
  parsePeriod,
  reject,
  renamedTo,
  s,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import type { NameAnswer, NameQuestion, ResolverProtocol } from './dns-protocol.ts';

export interface ResolverOptions {
  /** The name servers, which are tried in order until one responds. */
  readonly servers: readonly NodeRef<ResolverProtocol>[];
  /**
   * The minimum time for which answers are cached, regardless of their TTL.
   * @defaultValue `0`
   */
  readonly minTtl?: Duration;
  /** @deprecated Use `minTtl`. */
  readonly holds?: Duration;
  /**
   * How long expired answers are served while no name server responds (RFC 8767). Many resolvers use a day.
   * @defaultValue `0`
   */
  readonly staleFor?: Duration;
  /**
   * The timeout for each query to a name server. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /** @deprecated Use `timeout`. */
  readonly deadline?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'resolver'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<ResolverOptions> = {
  servers: 'a list of name servers',
  minTtl: true,
  holds: renamedTo('minTtl'),
  staleFor: true,
  timeout: true,
  deadline: renamedTo('timeout'),
  role: true,
};

export interface ResolverState {
  /** The cached answers, by name and client region. */
  answers: Map<string, NameAnswer & { readonly expires: Micros }>;
}

/**
 * Creates a DNS resolver that caches answers for their TTL and can serve stale ones. Counters: `hits`, `misses`,
 * `stale`.
 * @throws ConfigError if an option is invalid.
 */
export function resolver(given: ResolverOptions): Actor<ResolverState, ResolverProtocol> {
  const options = checkOptions(given, OPTIONS, 'resolver');
  const { servers, role = 'resolver' } = options;
  const holds = parseDuration(options.minTtl ?? 0, 'resolver.minTtl');
  const staleFor = parseDuration(options.staleFor ?? 0, 'resolver.staleFor');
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
    const now = ctx.clock.monotonic;
    const known = copyOf(ctx.state.answers.get(key));
    if (known !== undefined && now < known.expires) {
      ctx.count('hits');
      return { addresses: known.addresses, ttl: known.expires - now };
    }
    ctx.count('misses');
    try {
      const answer = yield* asked(question, ctx);
      const ttl = Math.max(answer.ttl, holds);
      const expires = ctx.clock.monotonic + ttl;
      ctx.update(({ answers }) => answers.set(key, { ...copyOf(answer), expires }) && undefined);
      return { addresses: answer.addresses, ttl };
    } catch (error) {
      if (!(error instanceof CallError) || known === undefined || now >= known.expires + staleFor) throw error;
      ctx.count('stale');
      return { addresses: known.addresses, ttl: 0 };
    }
  }

  return defineActor<ResolverState, ResolverProtocol>({
    role,
    init: () => ({ answers: new Map() }),
    flows: { resolve },
  });
}

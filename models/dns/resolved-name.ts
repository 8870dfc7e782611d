/**
 * A DNS name as the target of a client. The client stands for many users behind several caching resolvers, and sends
 * its requests straight to the addresses that they have cached. No request passes through a name server, so an outage
 * of DNS has no effect until the cached answers expire.
 *
 * The name is popular, so each resolver refreshes it when 10 % of the TTL is left, as Unbound does with `prefetch`. The
 * resolvers are out of phase, so traffic follows a changed answer gradually. The TTL counts from the query, so a resolver
 * that respects it never uses an answer that is older. Connections that outlive the TTL are not modelled: see
 * named-address.ts.
 */
import {
  CallError,
  checkFraction,
  checkOptions,
  ConfigError,
  copyOf,
  parseDuration,
  parsePeriod,
  reject,
  s,
  wholeNumber,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import type { ClientState } from '../client/client-state.ts';
import type { TargetLocator } from '../client/target-locator.ts';
import type { NameAnswer, ResolverProtocol } from './dns-protocol.ts';

export interface ResolvedNameOptions {
  /** The DNS name of the service. */
  readonly name: string;
  /** The name servers, at least one. All are queried, and the first answer wins. */
  readonly servers: readonly NodeRef<ResolverProtocol>[];
  /**
   * The region of the client.
   * @defaultValue `''`
   */
  readonly region?: string;
  /**
   * The number of resolvers, at least 1. Each serves the same share of the operations.
   * @defaultValue `100`
   */
  readonly resolvers?: number;
  /**
   * The minimum time for which some resolvers cache an answer, regardless of its TTL.
   * @defaultValue `0`
   */
  readonly minTtl?: Duration;
  /**
   * The fraction of the resolvers that apply `minTtl`, from 0 to 1. Their number is rounded up.
   * @defaultValue `1`
   */
  readonly minTtlShare?: number;
  /**
   * How long expired answers are used while no name server responds (RFC 8767).
   * @defaultValue `0`
   */
  readonly staleFor?: Duration;
  /**
   * The timeout for each query. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
}

const OPTIONS: OptionFields<ResolvedNameOptions> = {
  name: 'the name of a service',
  servers: 'a list of name servers',
  region: true,
  resolvers: true,
  minTtl: true,
  minTtlShare: true,
  staleFor: true,
  timeout: true,
};

interface CachedAnswer {
  readonly addresses: readonly NodeRef[];
  readonly expires: Micros;
  /** Whether the last query failed. */
  isStale: boolean;
}

type Caches = (CachedAnswer | null)[];
type ClientContext = Context<ClientState>;

const PREFETCH_AT = 0.9;
const RETRY_PAUSE = s(1) / 4;
/** Multiples of the golden ratio spread operations evenly over the resolvers, independently of round robin among addresses. */
const GOLDEN_RATIO = 0.618_033_988_749_895;

/**
 * Creates a target for `client` that is resolved in DNS. An attempt fails with `dns-failure` if there is no usable
 * answer. Counters of the client: `dns-queries`, `dns-failures`.
 * @throws ConfigError if an option is invalid.
 */
export function resolvedName<P>(given: ResolvedNameOptions): TargetLocator<P> {
  return new Resolvers<P>(checkOptions(given, OPTIONS, 'resolvedName'));
}

/** Holds configuration only, no simulation state. */
class Resolvers<P> implements TargetLocator<P> {
  private readonly options: ResolvedNameOptions;
  private readonly count: number;
  private readonly minTtl: Micros;
  /** The number of resolvers that apply `minTtl`. */
  private readonly overriding: number;
  private readonly staleFor: Micros;
  private readonly timeout: Micros;

  constructor(options: ResolvedNameOptions) {
    const { servers, resolvers = 100, minTtl = 0, minTtlShare = 1, staleFor = 0, timeout = s(1) } = options;
    if (servers.length === 0) throw new ConfigError('resolvedName.servers', servers, 'at least one name server');
    this.options = options;
    this.count = wholeNumber(resolvers, 'resolvedName.resolvers');
    this.minTtl = parseDuration(minTtl, 'resolvedName.minTtl');
    this.overriding = Math.ceil(checkFraction(minTtlShare, 'resolvedName.minTtlShare') * resolvers - 1e-9);
    this.staleFor = parseDuration(staleFor, 'resolvedName.staleFor');
    this.timeout = parsePeriod(timeout, 'resolvedName.timeout');
  }

  init(): Caches {
    return Array.from({ length: this.count }, () => null);
  }

  start(ctx: ClientContext): void {
    for (let index = 0; index < this.count; index++) ctx.spawn(this.prefetch(index, ctx));
  }

  *locate(ctx: ClientContext, n: number): Flow<readonly NodeRef<P>[]> {
    const index = Math.floor(((n * GOLDEN_RATIO) % 1) * this.count);
    const usable = (): readonly NodeRef[] | undefined => {
      const known = (ctx.state.locator as Caches)[index];
      if (!known || ctx.clock.monotonic >= known.expires + (known.isStale ? this.staleFor : 0)) return undefined;
      return known.addresses.map(({ id, index: at }) => ({ id, index: at }));
    };
    const addresses = usable() ?? (yield* this.query(index, ctx))?.addresses ?? usable() ?? [];
    if (addresses.length > 0) return addresses as readonly NodeRef<P>[];
    ctx.count('dns-failures');
    throw reject('dns-failure', `${this.options.name} has no address`);
  }

  private *prefetch(index: number, ctx: ClientContext): Flow {
    // The first answer stands for one that was cached before the run.
    let remaining = ctx.random.next();
    for (;;) {
      const asked = ctx.clock.monotonic;
      const answer = yield* this.query(index, ctx);
      const next = asked + (answer === undefined ? RETRY_PAUSE : Math.round(answer.ttl * PREFETCH_AT * remaining));
      if (answer !== undefined) remaining = 1;
      yield* ctx.sleep(Math.max(1, next - ctx.clock.monotonic));
    }
  }

  /** Queries the name servers and caches the answer. Returns undefined if none responds. */
  private *query(index: number, ctx: ClientContext): Flow<NameAnswer | undefined> {
    const { name, servers, region: from = '' } = this.options;
    const asked = ctx.clock.monotonic;
    ctx.count('dns-queries');
    try {
      const calls = servers.map((server) => ctx.call(server, 'resolve', { name, from }, { timeout: this.timeout }));
      const { addresses, ttl: stated }: NameAnswer = yield* ctx.any(calls);
      const ttl = Math.max(stated, index < this.overriding ? this.minTtl : 0);
      ctx.update(({ locator }) => {
        (locator as Caches)[index] = { addresses: copyOf(addresses), expires: asked + ttl, isStale: false };
      });
      return { addresses, ttl };
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.update(({ locator }) => {
        const known = (locator as Caches)[index];
        if (known) known.isStale = true;
      });
      return undefined;
    }
  }
}

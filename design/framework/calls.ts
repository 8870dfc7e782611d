/** The options of a call between two components, and their translation to the options of the models. */
import type { CallFilter } from '../../models/server/call-filter.ts';
import { fixedBackoff, fullJitter, ms, s, type Micros } from '../../sim/index.ts';
import type { ClientOptions } from '../../models/client/client-options.ts';
import { bulkhead } from '../../models/resilience/bulkhead.ts';
import { circuitBreaker } from '../../models/resilience/circuit-breaker.ts';
import { consecutiveFailures } from '../../models/resilience/consecutive-failures.ts';
import { errorRate } from '../../models/resilience/error-rate.ts';
import { hedge } from '../../models/resilience/hedge.ts';
import { lastGoodResponse } from '../../models/resilience/last-good-response.ts';
import { nextAddress } from '../../models/resilience/next-address.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import { retryPolicy } from '../../models/resilience/retry-policy.ts';
import type { TripRule } from '../../models/resilience/trip-rule.ts';
import type { DownstreamCall, PoolOptions } from '../../models/server/call-options.ts';
import type { CallDesign, Values } from '../core/design.ts';
import { field, givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { LIMITS } from '../core/limits.ts';
import { either } from '../core/record-types.ts';
import { ABSENT, forever, never, none } from '../core/special-values.ts';
import { anyText, countFromZero, oneOf, period, phrase, SPAN, yesOrNo, type BreakerRule } from '../core/value-types.ts';
import { CACHE_TIMEOUT, cacheAsideOptions } from './cache-calls.ts';
import {
  ASYNC,
  ATTEMPT_OPTIONS,
  BREAKER_WINDOW,
  BULKHEAD,
  CALL_AS,
  CALL_ENDPOINT,
  CALL_PARALLEL,
  CANCELLATION,
  CIRCUIT_BREAKER,
  CONCURRENT_RETRIES,
  DEADLINE_PROPAGATION,
  EXPECTED,
  FAILURE_RATE,
  FALLBACK,
  FAN_OUT_OPTIONS,
  HEDGE,
  HOLDING,
  MIN_CONCURRENT_RETRIES,
  NETWORK_DELAY,
  OPEN_FOR,
  POOL,
  POOL_TIMEOUT,
  PREFER,
  RETRY_BUDGET,
  ROUTING,
  SHARE,
  TIMES,
  UPDATE,
} from './call-fields.ts';
import { fallbackCallee, isStandby } from './resolved-calls.ts';
import { timeoutField } from './standard-fields.ts';
import type { Component, ComponentType } from './component-type.ts';
import { hasRoutingPolicy, routingPolicyOf } from './data-routing.ts';
import { localityPolicies } from './locality.ts';
import { CALL_READ_FROM, isReplicaGroup } from './replication.ts';
import { componentName, defined, refOf, refOrRefs, refsOf, type Site } from './site.ts';

export const CALL_TIMEOUT = timeoutField(
  'The maximum time to wait for the response to each attempt. For a call to a cache, the default is that of `cache timeout`.',
);
export const RETRIES = field('retries', countFromZero, 'The number of retries after the first attempt.', {
  default: '0',
  synonyms: ['max retries'],
  keywords: { ...never(0), ...forever(LIMITS.count) },
});
const doubling = phrase(
  'a base such as `200ms doubling`',
  `(${SPAN}) doubling(?: with jitter)?|exponential (${SPAN})`,
  ([first, second]) => {
    const base = period.parse(first ?? second);
    return base === undefined ? undefined : { base };
  },
);
export const BACKOFF = field(
  'backoff',
  either<Micros | { readonly base: Micros }>(period, doubling),
  'A fixed delay before each retry, or the base of exponential backoff with full jitter. That doubles up to 5s or 16 times the base, whichever is more.',
  {
    default: '50ms doubling',
    keywords: { ...none(0), '50ms doubling with jitter': ABSENT },
  },
);
export const OPTIONAL = field('optional', yesOrNo, 'Whether the request succeeds even if this call fails.', {
  default: 'no',
});
export const CALL_FOR = field('for', oneOf('reads', 'writes'), 'Limits the call to reads or to writes.', {
  absent: 'all requests',
  keywords: { all: ABSENT },
});
export const CALL_CACHE = field(
  'cache',
  anyText,
  'The cache that is read before the call is made (cache-aside). Callees that share a cache have separate keys in it.',
  {
    absent: 'none',
    key: 'cached in',
  },
);
export const CONNECTIONS = field(
  'connections',
  oneOf('pooled', 'multiplexed'),
  'Whether each call in progress has its own connection, or all share one, so that a lost packet delays them all.',
  { default: 'pooled' },
);

const BASIC_OPTIONS: readonly Field[] = [
  CALL_TIMEOUT,
  RETRIES,
  BACKOFF,
  CIRCUIT_BREAKER,
  OPTIONAL,
  CALL_FOR,
  CALL_CACHE,
  CONNECTIONS,
];

export const CALL_OPTIONS: readonly Field[] = [
  ...BASIC_OPTIONS,
  CACHE_TIMEOUT,
  CALL_READ_FROM,
  ...ATTEMPT_OPTIONS,
  ...FAN_OUT_OPTIONS,
];

/** The options of a client's call. A client makes one call for each request, and has no cache. */
export const CLIENT_CALL_OPTIONS: readonly Field[] = [
  ...BASIC_OPTIONS.filter((one) => one !== CALL_CACHE),
  CALL_READ_FROM,
  ...ATTEMPT_OPTIONS,
];

/** Returns the call options that a type supports besides `connections`. */
export const supportedOptions = ({ calls }: ComponentType): readonly Field[] =>
  calls?.options ?? (calls?.routesToShards === true ? CALL_OPTIONS : BASIC_OPTIONS);

/** Removes options that the caller ignores, so that they do not mislead the checks or affect other calls. */
export function withoutIgnoredOptions(call: CallDesign, caller: ComponentType): CallDesign {
  const ignored = [
    ...(supportedOptions(caller).includes(SHARE) ? [] : [OPTIONAL, CALL_FOR, CALL_CACHE]),
    // These would give an endpoint its own circuit breaker and bulkhead.
    ...(call.endpoint !== undefined && valueOf(call, RETRIES) === 0 ? [BACKOFF, RETRY_BUDGET] : []),
    ...(isStandby(call) ? [CALL_FOR, SHARE, TIMES, CALL_PARALLEL, ASYNC] : []),
  ];
  const kept = Object.entries(call.values).filter(([name]) => !ignored.some(({ key }) => key === name));
  return { ...call, values: Object.fromEntries(kept) };
}

/** Returns whether a request can succeed although this call fails. */
export const isOptionalCall = (call: CallDesign): boolean => valueOf(call, OPTIONAL) || valueOf(call, ASYNC);

/** Returns the field whose default is the timeout of a call that sets none. */
export const timeoutDefaultOf = ({ to }: CallDesign, components: Site['components']): Field<Micros> =>
  components.get(to)?.type.isCache === true ? CACHE_TIMEOUT : CALL_TIMEOUT;

const timeoutOf = (call: CallDesign, { components }: Site): Micros =>
  givenValue(call, CALL_TIMEOUT) ?? (timeoutDefaultOf(call, components).fallback as Micros);

/** Returns the call of a component that makes exactly one. */
export const onlyCall = ({ calls }: Component): CallDesign => calls[0] as CallDesign;

/** Returns how a caller chooses a node. It leaves the silent primary of a replica group, as it would by following DNS or a virtual IP address. */
export function routingTo(call: CallDesign, site: Site): Pick<DownstreamCall, 'routing'> {
  const callee = site.components.get(call.to) as Component;
  if (valueOf(call, ROUTING) === 'random') return { routing: 'random' };
  if (!isReplicaGroup(callee) || hasRoutingPolicy(call, site)) return {};
  return {
    routing: callee.type.isConsensusGroup === true && callee.type.storesValues !== true ? 'sticky' : 'failover',
  };
}

/** Returns the longest delay before a retry that a call states. */
export function longestBackoffOf(call: CallDesign): Micros {
  const backoff = givenValue(call, BACKOFF) ?? 0;
  return typeof backoff === 'number' ? backoff : Math.max(s(5), 16 * backoff.base);
}

/** Returns the backoff policy of a call. `retries` overrides the number that the call sets. */
export function backoffOf(call: CallDesign, site: Site, retries = valueOf(call, RETRIES)) {
  const use = site.use({ fixedBackoff, fullJitter });
  const backoff = givenValue(call, BACKOFF);
  const attempts = retries + 1;
  if (backoff === undefined) return use.fullJitter({ attempts, base: ms(50) });
  if (typeof backoff === 'number') return use.fixedBackoff({ attempts, base: backoff, cap: backoff });
  return use.fullJitter({ attempts, base: backoff.base, cap: longestBackoffOf(call) });
}

function breakerOf(values: Values, site: Site): Policy {
  const use = site.use({ circuitBreaker, consecutiveFailures, errorRate });
  const { failures, openFor } = values as Partial<BreakerRule>;
  const size = valueOf({ values }, BREAKER_WINDOW);
  const trip =
    failures === undefined
      ? use.errorRate({ failureRate: valueOf({ values }, FAILURE_RATE), size, minimumCalls: size })
      : use.consecutiveFailures({ failures });
  return use.circuitBreaker({
    trip: trip as TripRule<unknown>,
    openFor: givenValue({ values }, OPEN_FOR) ?? openFor ?? valueOf({ values }, OPEN_FOR),
  }) as Policy;
}

/** Returns the policies that wrap each attempt of a call, in the order of resilience4j. */
function attemptPolicies(call: CallDesign, site: Site): readonly Policy[] {
  const use = site.use({ bulkhead, hedge, nextAddress });
  const breaker = valueOf(call, CIRCUIT_BREAKER);
  const after = valueOf(call, HEDGE);
  const limit = valueOf(call, BULKHEAD);
  const addresses = refsOf(site, call.to).length;
  const callee = site.components.get(call.to) as Component;
  const isGroup = isReplicaGroup(callee) || (callee.type.isLeaderless === true && !isSet(call, PREFER));
  return [
    ...(breaker === undefined ? [] : [breakerOf(breaker, site)]),
    ...(limit === undefined ? [] : [use.bulkhead({ limit })]),
    ...(after === undefined ? [] : [use.hedge({ after })]),
    ...(hasRoutingPolicy(call, site)
      ? [routingPolicyOf(call, site)]
      : isGroup && addresses > 1
        ? [use.nextAddress({ addresses })]
        : localityPolicies(call, site)),
  ] as readonly Policy[];
}

/** The balance of a token bucket is capped, so that a long healthy period does not pay for a retry storm. */
const RETRY_RESERVE = 10;

function budgetOf(call: CallDesign): Pick<ClientOptions<never>, 'budget' | 'retryConcurrency'> {
  const values = valueOf(call, RETRY_BUDGET);
  if (values === undefined) return {};
  const tokens = values['tokens'] as number | undefined;
  if (tokens !== undefined && ![CONCURRENT_RETRIES, MIN_CONCURRENT_RETRIES].some((one) => isSet({ values }, one)))
    return { budget: { share: Math.round(tokens * 1000) / 1000, initial: RETRY_RESERVE, max: RETRY_RESERVE } };
  return {
    retryConcurrency: {
      share: valueOf({ values }, CONCURRENT_RETRIES),
      min: valueOf({ values }, MIN_CONCURRENT_RETRIES),
    },
  };
}

const sendsDeadline = (call: CallDesign): boolean => valueOf(call, DEADLINE_PROPAGATION) || valueOf(call, CANCELLATION);

/** Only a server can remove a request from its queue. */
function cancelsHedges(call: CallDesign, { components }: Site): boolean {
  const { endpoints, storesValues = false, picksOneCallee = false } = components.get(call.to)?.type ?? {};
  return (
    valueOf(call, CANCELLATION) && isSet(call, HEDGE) && endpoints !== undefined && !storesValues && !picksOneCallee
  );
}

/** Converts the call of a client group to the options of the `client` model, except for its target. */
export function clientCallOptions(
  call: CallDesign,
  site: Site,
): Pick<
  ClientOptions<never>,
  'timeout' | 'retry' | 'budget' | 'retryConcurrency' | 'policies' | 'propagates' | 'cancels'
> {
  const limit = valueOf(call, POOL);
  const pool =
    limit &&
    site.use({ bulkhead }).bulkhead({
      name: 'pool',
      limit,
      queue: Infinity,
      maxWait: valueOf(call, POOL_TIMEOUT),
      connectsTo: refsOf(site, call.to),
    });
  const policies = [...attemptPolicies(call, site), ...(pool ? [pool as Policy] : [])];
  return {
    timeout: timeoutOf(call, site),
    ...(valueOf(call, RETRIES) === 0 ? {} : { retry: backoffOf(call, site), ...budgetOf(call) }),
    ...(policies.length === 0 ? {} : { policies }),
    ...(sendsDeadline(call) ? { propagates: true } : {}),
    ...(cancelsHedges(call, site) ? { cancels: true } : {}),
  };
}

const OPERATIONS = { reads: ['read'], writes: ['write', 'do'] } as const;

/** Returns the filter that selects the requests for which a call is made: by operation, by shard and by endpoint. */
export function requestFilterOf(call: CallDesign): Pick<DownstreamCall, 'only'> {
  const requests = valueOf(call, CALL_FOR);
  const shard = call.values['shard'] as CallFilter['shard'];
  const only = defined({ ops: requests && OPERATIONS[requests], shard, endpoint: call.endpoint });
  return Object.keys(only).length === 0 ? {} : { only };
}

/** Returns the cache options of a call. If one cache is in front of several components, each gets its own key prefix. */
function cacheOptions(call: CallDesign, site: Site): Pick<DownstreamCall, 'cached' | 'cachePrefix'> {
  const cache = valueOf(call, CALL_CACHE);
  if (cache === undefined) return {};
  const ownerOf = ({ to }: CallDesign): string => componentName(site.components.get(to) as Component);
  const isShared = [...site.components.values()].some(({ calls }) =>
    calls.some((other) => valueOf(other, CALL_CACHE) === cache && ownerOf(other) !== ownerOf(call)),
  );
  return { cached: cacheAsideOptions(call, cache, site), ...(isShared ? { cachePrefix: `${ownerOf(call)}:` } : {}) };
}

function policiesOf(call: CallDesign, site: Site): readonly Policy[] {
  const use = site.use({ lastGoodResponse, retryPolicy });
  const isStale = valueOf(call, FALLBACK) === 'stale' && fallbackCallee(call, site.components) === undefined;
  return [
    ...(isStale ? [use.lastGoodResponse({ keys: STALE_KEYS })] : []),
    ...(valueOf(call, RETRIES) === 0 ? [] : [use.retryPolicy({ backoff: backoffOf(call, site), ...budgetOf(call) })]),
    ...attemptPolicies(call, site),
  ] as readonly Policy[];
}

const STALE_KEYS = 10_000;

/** All calls to one callee share its pool, whichever of them sets the size. */
function poolOf({ to }: CallDesign, calls: readonly CallDesign[]): PoolOptions | undefined {
  const sameCallee = calls.filter((call) => call.to === to);
  const size = sameCallee.map((call) => valueOf(call, POOL)).find((one) => one !== undefined);
  const timed = sameCallee.find((call) => isSet(call, POOL_TIMEOUT)) ?? { values: {} };
  return size === undefined ? undefined : { size, maxWait: valueOf(timed, POOL_TIMEOUT) };
}

/**
 * Endpoints that call one callee with the same options share one circuit breaker, retry budget and bulkhead. Each group
 * also rotates over its callee's instances by itself.
 */
function groupOf(call: CallDesign, calls: readonly CallDesign[], site: Site): string | undefined {
  const isSpread = refsOf(site, call.to).length > 1 && !isReplicaGroup(site.components.get(call.to) as Component);
  const sameCallee = calls.filter(({ to }) => to === call.to);
  if (sameCallee.length === 1 && !(isSpread && (calls.length > 1 || valueOf(call, TIMES) > 1))) return undefined;
  const settings = ({ values }: CallDesign): string => JSON.stringify(STATEFUL_OPTIONS.map(({ key }) => values[key]));
  const first = sameCallee.findIndex((other) => settings(other) === settings(call));
  return first === 0 ? call.to : `${call.to} ${first + 1}`;
}

const STATEFUL_OPTIONS: readonly Field[] = [
  RETRIES,
  BACKOFF,
  CIRCUIT_BREAKER,
  CALL_CACHE,
  CACHE_TIMEOUT,
  CALL_READ_FROM,
  ROUTING,
  PREFER,
  RETRY_BUDGET,
  HEDGE,
  BULKHEAD,
  FALLBACK,
  EXPECTED,
];

/** Returns how a call protects its read-modify-write, given the isolation level of its callee. */
export function protectionOf(call: CallDesign, callee: Component): DownstreamCall['update'] {
  const update = valueOf(call, UPDATE);
  return update === 'unprotected' && callee.type.isolatesUpdates?.(callee) === true ? 'snapshot' : update;
}

function downstreamCall(call: CallDesign, calls: readonly CallDesign[], site: Site): DownstreamCall {
  const policies = policiesOf(call, site);
  const endpoint = valueOf(call, CALL_ENDPOINT);
  const held = valueOf(call, HOLDING);
  const substitute = calls.find((other) => isStandby(other) && other.to === fallbackCallee(call, site.components));
  const optional = valueOf(call, OPTIONAL);
  const expected = valueOf(call, EXPECTED);
  const update = protectionOf(call, site.components.get(call.to) as Component);
  return {
    target: refOrRefs(site, call.to),
    timeout: timeoutOf(call, site),
    optional,
    ...requestFilterOf(call),
    ...(policies.length === 0 ? {} : { policies }),
    ...routingTo(call, site),
    ...cacheOptions(call, site),
    ...(sendsDeadline(call) ? { propagates: 'always' } : {}),
    ...defined({
      cancels: cancelsHedges(call, site) || undefined,
      reads: isSet(call, CALL_AS) || undefined,
      update,
      conflictRetry: update === 'version' && valueOf(call, RETRIES) > 0 ? backoffOf(call, site) : undefined,
      expects: expected && [expected.replace(' ', '-')],
      share: givenValue(call, SHARE),
      times: givenValue(call, TIMES),
      parallel: valueOf(call, CALL_PARALLEL) || undefined,
      async: valueOf(call, ASYNC) ? ('in-order' as const) : undefined,
      networkDelay: valueOf(call, NETWORK_DELAY),
      payload: endpoint === undefined ? undefined : { endpoint },
      pool: poolOf(call, calls),
      holding: held === undefined ? undefined : refOf(site, held),
      group: groupOf(call, calls, site),
      fallback: substitute && { ...downstreamCall(substitute, calls, site), ...(optional ? { optional } : {}) },
    }),
  };
}

/** Converts calls to the `calls` option of servers, workers and similar models. */
export const downstreamCalls = (calls: readonly CallDesign[], site: Site): readonly DownstreamCall[] =>
  calls.filter((call) => !isStandby(call)).map((call) => downstreamCall(call, calls, site));

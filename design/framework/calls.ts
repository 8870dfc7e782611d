/** The options of a call between two components, and their translation to the options of the models. */
import { fixedBackoff, fullJitter, ms } from '../../sim/index.ts';
import { singleCache } from '../../models/cache/single-cache.ts';
import { circuitBreaker } from '../../models/resilience/circuit-breaker.ts';
import { consecutiveFailures } from '../../models/resilience/consecutive-failures.ts';
import { nextAddress } from '../../models/resilience/next-address.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import { retryPolicy } from '../../models/resilience/retry-policy.ts';
import type { DownstreamCall } from '../../models/server/server-options.ts';
import type { CallDesign } from '../core/design.ts';
import { field, valueOf, type Field } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { ABSENT, forever, never, none } from '../core/special-values.ts';
import { anyText, breakerRule, countFromZero, oneOf, period, yesOrNo, type BreakerRule } from '../core/value-types.ts';
import { timeoutField } from './standard-fields.ts';
import type { Component } from './component-type.ts';
import { isReplicaGroup } from './replication.ts';
import { componentName, refOf, refOrRefs, refsOf, type Site } from './site.ts';

export const CALL_TIMEOUT = timeoutField('The maximum time to wait for the response to each attempt.', '1s');
export const RETRIES = field('retries', countFromZero, 'The number of retries after the first attempt.', {
  default: '0',
  synonyms: ['max retries'],
  keywords: { ...never(0), ...forever(LIMITS.count) },
});
export const BACKOFF = field(
  'backoff',
  period,
  'A fixed delay before each retry, instead of exponential backoff with full jitter.',
  {
    absent: '50ms doubling with jitter',
    keywords: none(0),
  },
);
export const CIRCUIT_BREAKER = field(
  'circuit breaker',
  breakerRule,
  'A circuit breaker that opens after a number of consecutive failures.',
  {
    absent: 'none',
    key: 'breaker',
    limit: upTo<BreakerRule>(LIMITS.freeCount, ' failures', ({ failures }) => failures),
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

export const CALL_OPTIONS: readonly Field[] = [
  CALL_TIMEOUT,
  RETRIES,
  BACKOFF,
  CIRCUIT_BREAKER,
  OPTIONAL,
  CALL_FOR,
  CALL_CACHE,
  CONNECTIONS,
];

/** Returns the call of a component that makes exactly one. */
export const onlyCall = ({ calls }: Component): CallDesign => calls[0] as CallDesign;

/** Returns how a caller chooses a node of a replica group. It leaves a silent primary, as it would by following DNS or a virtual IP address. */
export function routingTo({ to }: CallDesign, { components }: Site): Pick<DownstreamCall, 'routing'> {
  const callee = components.get(to) as Component;
  if (!isReplicaGroup(callee)) return {};
  return { routing: callee.type.isConsensusGroup === true ? 'sticky' : 'failover' };
}

/** Returns the backoff policy of a call. `retries` overrides the number that the call sets. */
export function backoffOf(call: CallDesign, site: Site, retries = valueOf(call, RETRIES)) {
  const use = site.use({ fixedBackoff, fullJitter });
  const backoff = valueOf(call, BACKOFF);
  const attempts = retries + 1;
  return backoff === undefined
    ? use.fullJitter({ attempts, base: ms(50) })
    : use.fixedBackoff({ attempts, base: backoff, cap: backoff });
}

/** Returns the policies that wrap each attempt of a call. */
export function attemptPolicies(call: CallDesign, site: Site): readonly Policy[] {
  const use = site.use({ circuitBreaker, consecutiveFailures, nextAddress });
  const breaker = valueOf(call, CIRCUIT_BREAKER);
  const addresses = refsOf(site, call.to).length;
  const isGroup = isReplicaGroup(site.components.get(call.to) as Component);
  return [
    ...(breaker === undefined
      ? []
      : [
          use.circuitBreaker({
            trip: use.consecutiveFailures({ failures: breaker.failures }),
            openFor: breaker.openFor,
          }),
        ]),
    ...(isGroup && addresses > 1 ? [use.nextAddress({ addresses })] : []),
  ] as readonly Policy[];
}

const OPERATIONS = { reads: ['read'], writes: ['write', 'do'] } as const;

/** Returns the filter that selects the requests for which a call is made: by operation, and by shard. */
export function requestFilterOf(call: CallDesign): Pick<DownstreamCall, 'only'> {
  const requests = valueOf(call, CALL_FOR);
  const shard = call.values['shard'] as { nth: number; of: number } | undefined;
  if (requests === undefined && shard === undefined) return {};
  return { only: { ...(requests && { ops: OPERATIONS[requests] }), ...(shard && { shard }) } };
}

/** Returns the cache options of a call. If one cache is in front of several components, each gets its own key prefix. */
function cacheOptions(call: CallDesign, site: Site): Pick<DownstreamCall, 'cached' | 'cachePrefix'> {
  const cache = valueOf(call, CALL_CACHE);
  if (cache === undefined) return {};
  const ownerOf = ({ to }: CallDesign): string => componentName(site.components.get(to) as Component);
  const isShared = [...site.components.values()].some(({ calls }) =>
    calls.some((other) => valueOf(other, CALL_CACHE) === cache && ownerOf(other) !== ownerOf(call)),
  );
  const tier = site.use({ singleCache }).singleCache(refOf(site, cache));
  return { cached: { tier }, ...(isShared ? { cachePrefix: `${ownerOf(call)}:` } : {}) };
}

/** Converts calls to the `calls` option of servers, workers and similar models. */
export function downstreamCalls(calls: readonly CallDesign[], site: Site): readonly DownstreamCall[] {
  const use = site.use({ retryPolicy });
  return calls.map((call) => {
    const retries = valueOf(call, RETRIES) === 0 ? [] : [use.retryPolicy({ backoff: backoffOf(call, site) }) as Policy];
    const policies = [...retries, ...attemptPolicies(call, site)];
    return {
      target: refOrRefs(site, call.to),
      timeout: valueOf(call, CALL_TIMEOUT),
      optional: valueOf(call, OPTIONAL),
      ...requestFilterOf(call),
      ...(policies.length === 0 ? {} : { policies }),
      ...routingTo(call, site),
      ...cacheOptions(call, site),
    };
  });
}

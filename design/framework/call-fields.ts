/** The call options for resilience and fan-out. The basic options are in calls.ts. */
import type { Values } from '../core/design.ts';
import { field, type Field } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { either, mapped, record, yesForDefaults } from '../core/record-types.ts';
import { ABSENT, FOREVER, never, noLimit, none, unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import {
  after,
  anyText,
  breakerRule,
  count,
  countFromZero,
  distribution,
  NUMBER,
  oneOf,
  percent,
  period,
  phrase,
  yesOrNo,
} from '../core/value-types.ts';

/** The keywords of a feature that can be switched off. */
export const OFF = { ...never(ABSENT), no: ABSENT, false: ABSENT };

export const positivePercent = {
  ...mapped(percent, (share) => (share > 0 ? share : undefined)),
  expected: 'a percentage above 0, such as 80%',
};

export const FAILURE_RATE = field(
  'failure rate',
  positivePercent,
  'The percentage of failed calls that opens the circuit.',
  {
    default: '50%',
    synonyms: ['failure rate threshold'],
  },
);
export const BREAKER_WINDOW = field(
  'window',
  count,
  'The number of recent calls over which the failure rate is measured.',
  {
    default: '100',
    synonyms: ['sliding window size'],
    limit: upTo(10_000),
  },
);
export const OPEN_FOR = field(
  'open for',
  period,
  'The time for which the circuit stays open before it lets 10 trial calls through.',
  {
    default: '60s',
    synonyms: ['wait duration in open state'],
  },
);

export const CIRCUIT_BREAKER = field(
  'circuit breaker',
  record(
    [FAILURE_RATE, BREAKER_WINDOW, OPEN_FOR],
    either<Values>(
      mapped(breakerRule, (rule) => ({ ...rule })),
      yesForDefaults,
    ),
  ),
  'Fails calls at once while the callee is failing. `yes` and a map use the failure rate, with the defaults of resilience4j.',
  {
    absent: 'none',
    key: 'breaker',
    keywords: OFF,
    limit: upTo<Values>(LIMITS.freeCount, ' failures', ({ failures = 0 }) => failures as number),
  },
);

export const CONCURRENT_RETRIES = field(
  'concurrent',
  percent,
  'The limit on retries in progress, as a percentage of the attempts in progress.',
  { default: '20%', synonyms: ['budget percent'] },
);
export const MIN_CONCURRENT_RETRIES = field(
  'min concurrent',
  countFromZero,
  'The number of retries in progress that is always allowed.',
  { default: '3', synonyms: ['min retry concurrency'] },
);

const tokenBucket = phrase('`token bucket 10%`', `token bucket (${NUMBER} ?%)`, ([text]) => percent.parse(text));

export const RETRY_BUDGET = field(
  'retry budget',
  record(
    [CONCURRENT_RETRIES, MIN_CONCURRENT_RETRIES],
    either<Values>(
      yesForDefaults,
      mapped(either(tokenBucket, percent), (tokens) => ({ tokens })),
    ),
  ),
  "`yes` and a map limit each caller's retries in progress, as in Envoy. `token bucket 10%`, or just `10%`, limits its retries to that percentage of its calls, plus a reserve of at most 10.",
  { absent: 'none', keywords: { ...OFF, ...unlimited(ABSENT) } },
);

const percentile = phrase('a percentile such as p95', `p(${NUMBER})`, ([text]) =>
  Number(text) > 0 && Number(text) < 100 ? { quantile: Number(text) / 100 } : undefined,
);

export const HEDGE = field(
  'hedge',
  either<number | { readonly quantile: number }>(after, percentile),
  'Sends a second request to the next instance if the first has failed, or is unanswered after this time or latency percentile. At most 10% of calls are hedged.',
  { absent: 'none', synonyms: ['hedging', 'hedge after'], keywords: OFF },
);

export const ROUTING = field(
  'routing',
  oneOf('round robin', 'random'),
  'How each caller instance chooses an instance of the callee. `random` causes more queueing. It does not apply to replicated stores, caches, shards, DNS or sticky sessions.',
  { default: 'round robin' },
);

export const PREFER = field(
  'prefer',
  oneOf(
    term('same region', { synonyms: ['own region', 'local region', 'region'] }),
    term('same zone', { synonyms: ['own zone', 'local zone', 'zone'] }),
  ),
  "Keeps requests in the caller's region or zone while enough instances there are healthy, and otherwise fails over (locality-aware routing). `same zone` tries the rest of the region next.",
  { absent: 'none', synonyms: ['locality'], keywords: none(ABSENT) },
);

export const POOL = field(
  'pool',
  count,
  'The size of the connection pool of each caller instance. Each attempt holds a connection, and waits if none is free. Idle connections stay open, and count towards `max connections`.',
  { absent: 'no limit', synonyms: ['pool size', 'connection pool'], isCapacity: true },
);
export const POOL_TIMEOUT = field(
  'pool timeout',
  period,
  "The maximum time to wait for a connection, like HikariCP's `connectionTimeout`.",
  {
    default: '30s',
    keywords: noLimit(FOREVER),
  },
);
export const HOLDING = field(
  'holding',
  anyText,
  'Another callee that has a `pool`. This call holds one of its connections, like a call inside a database transaction.',
  { absent: 'none', keywords: none(ABSENT) },
);
export const BULKHEAD = field(
  'bulkhead',
  either(
    count,
    mapped(yesForDefaults, () => 25),
  ),
  'The maximum number of these calls in progress in each caller instance. Further calls fail at once. `yes` is 25, as in resilience4j.',
  { absent: 'none', synonyms: ['max concurrent calls', 'max requests'], keywords: { ...OFF, ...unlimited(ABSENT) } },
);

export const FALLBACK = field(
  'fallback',
  anyText,
  'Handles a failed call: `empty` continues without a response, `stale` answers a read with the last good response, and the name of a component calls it instead.',
  { absent: 'none', keywords: none(ABSENT) },
);
export const SHARE = field('share', percent, 'The percentage of requests that make this call.', {
  default: '100%',
  synonyms: ['probability'],
});
export const TIMES = field(
  'times',
  count,
  'The number of times that each request makes this call, as in an N+1 query or a fan-out. Each repeat has its own key.',
  {
    default: '1',
    synonyms: ['fan out', 'fanout'],
    limit: upTo(1_000),
  },
);
export const CALL_ENDPOINT = field('endpoint', anyText, 'The endpoint of the callee.', {
  absent: 'that of the request',
  keywords: { none: ABSENT },
});
export const CALL_AS = field(
  'as',
  oneOf('read'),
  "Makes the call a read of the request's key even if the request is a write, as when an order looks up a price.",
  { absent: 'the operation of the request', synonyms: ['operation'], keywords: none(ABSENT) },
);

export const UPDATE = field(
  'update',
  oneOf(
    term('unprotected', { synonyms: ['yes', 'true', 'no lock', 'without lock'] }),
    term('lock', { synonyms: ['with lock', 'pessimistic', 'for update', 'select for update'] }),
    term('version', { synonyms: ['with version', 'optimistic', 'compare and set', 'cas'] }),
  ),
  'Makes each write to a store read its key first (read-modify-write). `lock` locks the key until the write or the `timeout`. `version` rejects the write with `conflict` if the key has changed, and `retries` then read again.',
  { absent: 'none', synonyms: ['read modify write'], keywords: OFF },
);

export const EXPECTED = field(
  'expected rejection',
  oneOf('sold out', 'rate limited', 'queue full', 'conflict'),
  'A rejection by the callee that is a valid answer. It is not retried, and the request succeeds without its later calls.',
  { absent: 'none', synonyms: ['expect', 'expects'], keywords: none(ABSENT) },
);

export const CALL_PARALLEL = field(
  'parallel',
  yesOrNo,
  'Whether the call starts together with the previous one in its list. Its repeats (`times`) then start together too.',
  { default: 'no' },
);
export const ASYNC = field(
  'async',
  yesOrNo,
  'Whether the request continues without waiting for the call (fire-and-forget). It succeeds even if the call fails.',
  { default: 'no', synonyms: ['fire and forget'] },
);
export const NETWORK_DELAY = field(
  'network delay',
  distribution,
  'The time that is added to the round trip of each attempt, without load on either side. It counts towards the `timeout`.',
  { absent: 'none' },
);

export const DEADLINE_PROPAGATION = field(
  'deadline propagation',
  yesOrNo,
  'Whether the `timeout` is sent as a deadline, as in gRPC. Every server behind this call then drops queued requests that have too little time left, and limits its own calls to the time left.',
  { default: 'no', synonyms: ['propagate deadline'] },
);
export const CANCELLATION = field(
  'cancellation',
  yesOrNo,
  'Whether every server behind this call also stops started work at the deadline. The callee drops a queued request that has lost to its hedge.',
  { default: 'no', synonyms: ['cancel'] },
);

/** The options that wrap each attempt, which every caller with retries supports. */
export const ATTEMPT_OPTIONS: readonly Field[] = [
  ROUTING,
  PREFER,
  RETRY_BUDGET,
  HEDGE,
  POOL,
  POOL_TIMEOUT,
  BULKHEAD,
  DEADLINE_PROPAGATION,
  CANCELLATION,
];

/** The options that decide which calls a request makes, and when. */
export const FAN_OUT_OPTIONS: readonly Field[] = [
  HOLDING,
  FALLBACK,
  SHARE,
  TIMES,
  CALL_ENDPOINT,
  CALL_AS,
  UPDATE,
  EXPECTED,
  CALL_PARALLEL,
  ASYNC,
  NETWORK_DELAY,
];

/** The `rate limiter` component. */
import { requestKey } from '../../models/balancer/request-key.ts';
import { centralLimiter } from '../../models/limiter/central-limiter.ts';
import { fixedWindow } from '../../models/limiter/fixed-window.ts';
import { leakingBucket } from '../../models/limiter/leaking-bucket.ts';
import { limitStore } from '../../models/limiter/limit-store.ts';
import { scripted } from '../../models/limiter/scripted.ts';
import { slidingWindowCounter } from '../../models/limiter/sliding-window-counter.ts';
import { slidingWindowLog } from '../../models/limiter/sliding-window-log.ts';
import { s, type Check, type Micros } from '../../sim/index.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { adjustableLimiter } from '../../models/limiter/adjustable-limiter.ts';
import { limiter } from '../../models/limiter/limiter.ts';
import type { LimiterPolicy } from '../../models/limiter/policy.ts';
import { tokenBucket } from '../../models/limiter/token-bucket.ts';
import { admittedRate, type AdmittedRateOptions } from '../checks/admitted-rate.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { highestLimit, limitKeywords, limitText, steppedLimit } from '../core/rate-limits.ts';
import { ABSENT, FOREVER, noLimit, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, count, oneOf, period, type RateLimit } from '../core/value-types.ts';
import { ACTION_AT, actionsOn, NEW_LIMIT, SET_LIMIT, type ActionHandler } from '../framework/actions.ts';
import { CALL_ENDPOINT } from '../framework/call-fields.ts';
import { CALL_TIMEOUT, onlyCall } from '../framework/calls.ts';
import type { Subject } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { locationOf } from '../framework/placement.ts';
import { sourcesOf } from '../framework/priorities.ts';
import { REPLICAS } from '../framework/replication.ts';
import { asNode, defined, refOrRefs, refsOf, type Site, type Topology } from '../framework/site.ts';
import { CLOCK, clockOptionOf, INSTANCES } from '../framework/standard-fields.ts';
import { noEffectIf, pathTo, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';

export const RATE = field(
  'rate',
  steppedLimit,
  'The rate at which requests are admitted. Its period is also the length of a window. Each later step is a `set limit` action.',
  {
    isRequired: true,
    key: 'lets in',
    synonyms: ['limit', 'rps', 'qps'],
    keywords: limitKeywords,
    limit: upTo(LIMITS.rateLimit, ' requests', highestLimit),
  },
);

const ALGORITHM = field(
  'algorithm',
  oneOf(
    'token bucket',
    term('leaky bucket', { synonyms: ['leaking bucket'] }),
    'fixed window',
    term('sliding window log', { synonyms: ['sliding log', 'sliding window'] }),
    'sliding window counter',
  ),
  'A token bucket passes a burst at once, and a leaky bucket queues it. A fixed window can admit twice its limit across a boundary. The sliding window log is exact, and the counter approximates it.',
  { default: 'token bucket' },
);

const BURST = field(
  'burst',
  count,
  'The number of tokens of a token bucket, or of requests that can wait in a leaky bucket.',
  { absent: 'the number in `rate`', synonyms: ['bucket size'] },
);

const ROUNDING = field(
  'rounding',
  oneOf('down', 'up'),
  'How a sliding window counter rounds its estimate. Under overload, `down` admits the `rate` on average, and `up` one request fewer in each window.',
  { default: 'down' },
);

const PER = field(
  'per',
  oneOf('key', term('user', { synonyms: ['ip'] }), term('client', { synonyms: ['client group'] }), 'endpoint'),
  'Gives each key, user, client group or endpoint its own limit. In a client group with a `rate` instead of `users`, each key stands for a user.',
  { absent: 'one limit for all', keywords: none(ABSENT) },
);

const COUNTERS = field(
  'counters',
  oneOf('local', 'shared'),
  'With `local`, each instance admits the whole `rate`. With `shared`, they count atomically in the in-memory store `<name>.store`, as in Redis.',
  { default: 'local' },
);

const MAX_STORE_NODES = 9;

const STORE_INSTANCES = field(
  'store instances',
  count,
  'The number of nodes that hold shared counters. One is the primary, and replicates them asynchronously. The next takes over after `failover`.',
  { absent: 'one in each zone and region of the limiter', limit: upTo(MAX_STORE_NODES) },
);

const STORE_TIMEOUT = field('store timeout', period, 'The maximum time to wait for each node of the shared store.', {
  default: '2s',
  source: 'Jedis: socket timeout',
  keywords: noLimit(FOREVER),
});

const FAILOVER = field(
  'failover',
  after,
  'The time for which the primary of the shared store must be silent before the next node takes over.',
  {
    default: '30s',
    source: 'Redis Sentinel: down-after-milliseconds',
  },
);

const ON_FAILURE = field(
  'on failure',
  oneOf(
    term('fail closed', { synonyms: ['closed'] }),
    term('fail open', { synonyms: ['open'] }),
    term('local counters', { synonyms: ['local'] }),
  ),
  'Whether requests are rejected, admitted, or counted by each instance alone if no node of the shared store responds within `store timeout`.',
  { default: 'fail closed', synonyms: ['fail'] },
);

const LIMIT_CLOCK = {
  ...CLOCK,
  description:
    'The clock of the algorithm, on `<name>.store` if counters are shared. With `wall`, a `clock step` forwards resets the counters.',
};

const isBucket = (gate: Component): boolean => valueOf(gate, ALGORITHM).endsWith('bucket');
const isShared = (gate: Component): boolean => valueOf(gate, COUNTERS) === 'shared';
/** Whether the limit changes during the run, through steps in `rate` or an action `set limit`. */
const isAdjusted = (gate: Component): boolean =>
  valueOf(gate, RATE)?.later !== undefined || actionsOn(gate, SET_LIMIT).length > 0;

export const limitsUsers = (component: Component): boolean => valueOf(component, PER) === 'user';

/** The nodes of the store are placed like the first instances, so it needs as many as it takes to reach their last location. */
function storeSize(gate: Component): number {
  const length = Math.min(MAX_STORE_NODES, valueOf(gate, INSTANCES));
  const locations = Array.from({ length }, (_, i) => JSON.stringify(locationOf(gate, i)));
  return valueOf(gate, STORE_INSTANCES) ?? locations.findLastIndex((one, i) => locations.indexOf(one) === i) + 1;
}

function policyOf(gate: Component, site: Site): LimiterPolicy<unknown> {
  const use = site.use({ fixedWindow, leakingBucket, slidingWindowCounter, slidingWindowLog, tokenBucket });
  const { rate, per } = valueOf(gate, RATE);
  const burst = valueOf(gate, BURST);
  const rounding = valueOf(gate, ROUNDING) === 'down' ? 'down' : 'none';
  const policies = {
    'token bucket': () => use.tokenBucket({ rate, per, ...defined({ burst }) }),
    'leaky bucket': () => use.leakingBucket({ rate, per, ...defined({ queue: burst }) }),
    'fixed window': () => use.fixedWindow({ limit: rate, window: per }),
    'sliding window log': () => use.slidingWindowLog({ limit: rate, window: per }),
    'sliding window counter': () => use.slidingWindowCounter({ limit: rate, window: per, rounding }),
  };
  return policies[valueOf(gate, ALGORITHM)]() as LimiterPolicy<unknown>;
}

/** Returns the key under which a request is counted. Without `per`, all requests share one limit. */
function keyOptionOf(gate: Component, { use }: Topology): Pick<AdmittedRateOptions, 'keyOf'> {
  const per = valueOf(gate, PER);
  if (per === undefined) return {};
  return { keyOf: use({ requestKey }).requestKey(per) };
}

/** Returns the later limits: first the steps of `rate`, then the actions. They are not sorted by time. */
const changesOf = (gate: Component): readonly (readonly [at: Micros, limit: RateLimit])[] => [
  ...(valueOf(gate, RATE).later ?? []),
  ...actionsOn(gate, SET_LIMIT).map((one) => [valueOf(one, ACTION_AT), valueOf(one, NEW_LIMIT)] as const),
];

/** Returns the first limit. */
function ownLimit(gate: Component): AdmittedRateOptions['limit'] {
  const { later: _later, ...first } = valueOf(gate, RATE);
  if (!isBucket(gate)) return first;
  const burst = valueOf(gate, BURST) ?? first.rate;
  // One request leaves a leaky bucket without waiting.
  return { ...first, burst: burst + Number(valueOf(gate, ALGORITHM) === 'leaky bucket') };
}

/** `rate limit: kept` compares the admitted requests with the limiter's own settings. Any other target is a limit of its own. */
function limitCheck(subject: Subject): Check {
  const { component: gate, name, target } = subject;
  const changes = changesOf(gate).map(([at, limit]) => ({ at, ...limit }));
  return subject.use({ admittedRate }).admittedRate({
    name,
    limiters: refsOf(subject, gate.name),
    targets: refsOf(subject, onlyCall(gate).to),
    ...keyOptionOf(gate, subject),
    ...(isShared(gate) && { shared: { store: refOrRefs(subject, `${gate.name}.store`) } }),
    ...(target === 'kept' && isAdjusted(gate) && { changes: changes.toSorted((a, b) => a.at - b.at) }),
    limit: target === 'kept' ? ownLimit(gate) : (target as RateLimit),
  });
}

/** Warns if all requests count against the same limit in spite of `per`. */
function perWarnings(gate: Component, { components }: Validation): readonly Inconsistency[] {
  const per = valueOf(gate, PER);
  if (per !== 'client' && per !== 'endpoint') return [];
  const sources = sourcesOf(gate, components);
  if (sources.length === 0) return [];
  const warn = (reason: string): readonly Inconsistency[] => [
    { path: pathTo(gate, PER), message: `all requests share one limit, because ${reason}`, isWarning: true },
  ];
  if (per === 'client')
    return sources.length === 1 ? warn('a client group is one client; use `per: user`, or add a group') : [];
  const endpoints = new Set([
    ...sources.flatMap((one) => one.type.clients?.endpoints(one) ?? ''),
    ...[...components.values()].flatMap(({ calls }) => calls.flatMap((call) => valueOf(call, CALL_ENDPOINT) ?? [])),
  ]);
  return endpoints.size === 1 ? warn('they do not name different endpoints; set `endpoints` on the clients') : [];
}

const validate = (gate: Component, design: Validation): readonly Inconsistency[] => [
  ...perWarnings(gate, design),
  ...noEffectIf(
    isSet(gate, ROUNDING) && !design.valuesOf(gate, ALGORITHM).includes('sliding window counter'),
    pathTo(gate, ROUNDING),
    'this algorithm makes no estimate; set `algorithm: sliding window counter`',
  ),
  ...[STORE_INSTANCES, STORE_TIMEOUT, FAILOVER].flatMap((one) =>
    noEffectIf(
      isSet(gate, one) && !design.valuesOf(gate, COUNTERS).includes('shared'),
      pathTo(gate, one),
      'local counters have no store; set `counters: shared`',
    ),
  ),
  ...problemIf(
    isSet(gate, BURST) && !isBucket(gate) && !design.valuesOf(gate, ALGORITHM).some((name) => name.endsWith('bucket')),
    pathTo(gate, BURST),
    'a window admits its whole `rate` at once; remove `burst`, or use a bucket',
  ),
  ...[ALGORITHM, BURST, PER, COUNTERS, CLOCK].flatMap((one: Field) =>
    problemIf(
      isAdjusted(gate) && valueOf(gate, one) !== one.fallback,
      pathTo(gate, one),
      `only a plain token bucket can change its \`rate\` during a run; remove \`${one.name}\`, or the steps and \`set limit\``,
    ),
  ),
];

const setLimit: ActionHandler = {
  type: SET_LIMIT,
  initialValue: (gate) => (valueOf(gate, RATE)?.later === undefined ? valueOf(gate, RATE) : undefined),
  steps(action, { name }, site) {
    const payload = valueOf(action, NEW_LIMIT);
    const orders = refsOf(site, name).map((target) => ({ target, message: 'setLimit', payload }));
    return [{ label: `set limit of ${name} to ${limitText(payload)}`, orders }];
  },
};

export const RATE_LIMITER: ComponentType = {
  ...term('rate limiter', { key: 'limiter' }),
  description: 'Forwards requests to one component, and rejects those that exceed its rate.',
  fields: [
    RATE,
    ALGORITHM,
    BURST,
    ROUNDING,
    PER,
    INSTANCES,
    COUNTERS,
    STORE_INSTANCES,
    STORE_TIMEOUT,
    FAILOVER,
    ON_FAILURE,
    LIMIT_CLOCK,
  ],
  validate,
  checks: { 'rate limit': { build: limitCheck } },
  failoverTimers: (gate) => [
    ...(isShared(gate) ? [[STORE_TIMEOUT, '200ms'] as const] : []),
    ...(isShared(gate) && storeSize(gate) > 1 ? [[FAILOVER, '500ms'] as const] : []),
  ],
  companions: {
    store: {
      isPresent: isShared,
      instances: storeSize,
      build: (gate, site) =>
        asNode({
          actor: site.use({ limitStore }).limitStore({
            policy: policyOf(gate, site),
            clock: valueOf(gate, CLOCK),
            ...(storeSize(gate) > 1 && {
              nodes: refsOf(site, `${gate.name}.store`),
              failover: valueOf(gate, FAILOVER),
            }),
          }),
        }),
    },
  },
  calls: { count: 'exactly one' },
  probes: { needs: () => true, failsOver: false },
  // A long window or a large burst can admit a whole short run, although the load is above the rate.
  hasReserve: (component) =>
    valueOf(component, RATE).per > s(1) || (valueOf(component, BURST) ?? 0) > valueOf(component, RATE).rate,
  actions: [setLimit],
  schedule: (component) =>
    (valueOf(component, RATE)?.later ?? []).map(([at]) => ({ field: RATE, at, label: 'the step' })),
  impliedActions: (component) =>
    (valueOf(component, RATE).later ?? []).map(([at, limit]) => ({
      kind: SET_LIMIT.key,
      on: [component.name],
      values: { [ACTION_AT.key]: at, [NEW_LIMIT.key]: limit },
    })),
  build(component, site) {
    const use = site.use({ adjustableLimiter, centralLimiter, limiter, scripted });
    const call = onlyCall(component);
    const target = refsOf<ComponentProtocol>(site, call.to);
    const { later: _later, ...limit } = valueOf(component, RATE);
    const isReplicated = isSet(site.components.get(call.to) as Component, REPLICAS);
    const forwarding = {
      ...(isReplicated && ({ routing: 'failover' } as const)),
      timeout: valueOf(call, CALL_TIMEOUT),
    };
    // There are three models: one whose limit can change, one with local counters, and one with a shared store.
    if (isAdjusted(component))
      return asNode({ actor: use.adjustableLimiter<ComponentProtocol>({ target, limit, ...forwarding }) });
    const common = { target, ...forwarding, ...keyOptionOf(component, site) };
    if (!isShared(component))
      return asNode({
        actor: use.limiter({ ...common, policy: policyOf(component, site), ...clockOptionOf(component) }),
      });
    const onFailure = valueOf(component, ON_FAILURE);
    const mode = onFailure === 'fail open' ? 'open' : 'closed';
    return asNode({
      actor: use.centralLimiter({
        ...common,
        store: refOrRefs(site, `${component.name}.store`),
        counting: use.scripted(),
        storeTimeout: valueOf(component, STORE_TIMEOUT),
        onStoreFailure: onFailure === 'local counters' ? policyOf(component, site) : mode,
      }),
    });
  },
};

/** The `dns` component: name servers with health checks, and the resolvers of the clients that call it. */
import { ms, s, type Micros, type NodeRef } from '../../sim/index.ts';
import type { CheckedProtocol, NameServerProtocol } from '../../models/dns/dns-protocol.ts';
import { healthChecker } from '../../models/dns/health-checker.ts';
import { nameServer } from '../../models/dns/name-server.ts';
import { resolvedName } from '../../models/dns/resolved-name.ts';
import {
  failoverRouting,
  geolocationRouting,
  multivalueRouting,
  nearestRouting,
  weightedRouting,
} from '../../models/dns/routing-policies.ts';
import type { Design } from '../core/design.ts';
import { field, isSet, valueOf } from '../core/field.ts';
import { upTo, TICKS } from '../core/limits.ts';
import { either, record, valueAs, yesForDefaults } from '../core/record-types.ts';
import { shares } from '../core/shares.ts';
import { FOREVER, forever, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, duration, every, oneOf, percent, period, yesOrNo } from '../core/value-types.ts';
import { CONNECTIONS } from '../framework/calls.ts';
import type { Component, ComponentType, Usage } from '../framework/component-type.ts';
import { initialInstances } from '../framework/controller.ts';
import { drainAddresses, shiftTraffic, unknownSelectors } from '../framework/dns-actions.ts';
import {
  calleesOf,
  localReplicasOf,
  recordSetsOf,
  replicatedStoresBehind,
  weightsOf,
} from '../framework/dns-records.ts';
import { regionsOf } from '../framework/placement.ts';
import { isReplicaGroup } from '../framework/replication.ts';
import { asNode, defined, refsOf, type AnyNodeOptions, type Site } from '../framework/site.ts';
import { INSTANCES, instancesField } from '../framework/standard-fields.ts';
import { pathTo, pathToCall, problemIf, type Inconsistency, type Validation } from '../framework/validation.ts';

const CHECKERS = 3;

const NAME_SERVERS = instancesField(
  'The number of name servers. Resolvers query all of them. Without it, the DNS is a managed service, which never crashes.',
  { max: 13 },
);
const POLICY = field(
  'policy',
  oneOf(
    term('nearest', { synonyms: ['latency'] }),
    'failover',
    term('weighted', { synonyms: ['round robin'] }),
    'geolocation',
    'multivalue',
  ),
  "The routing policy, as in Route 53. `nearest` prefers the client's region, `geolocation` never leaves it, `failover` takes the first healthy callee, and `multivalue` returns all.",
  { default: 'nearest', synonyms: ['routing', 'routing policy'] },
);
const WEIGHTS = field(
  'weights',
  shares('{ east: 90%, west: 10% }'),
  'The share of each callee or region, for the `weighted` policy. Those with no share are used only if no other is healthy.',
  { absent: 'equal' },
);
const TTL = field(
  'ttl',
  period,
  'The time for which resolvers cache an answer. The default is that of AWS load balancers.',
  {
    default: '60s',
    keywords: forever(FOREVER),
  },
);
const RESOLVERS = field('resolvers', count, 'The number of resolvers of each client group. Each has its own cache.', {
  default: '100',
  limit: upTo(10_000),
});
const SERVE_STALE = field(
  'serve stale',
  duration,
  'The time for which resolvers use an expired answer while no name server responds (RFC 8767).',
  { default: '0', keywords: { ...none(0), ...forever(FOREVER) } },
);

const IGNORING_SHARE = field('share', percent, 'The percentage of resolvers that do so.', { isRequired: true });
const IGNORED_FOR = field('for', period, 'The time for which they cache an answer at least.', { default: '1h' });
const IGNORE_TTL = field(
  'ignore ttl',
  record([IGNORING_SHARE, IGNORED_FOR], valueAs(IGNORING_SHARE)),
  'Some resolvers cache answers for longer than the TTL.',
  { absent: 'none' },
);

const INTERVAL = field('every', every, 'The time between two checks by one checker, as in Route 53.', {
  default: '30s',
  synonyms: ['interval'],
});
const CHECK_TIMEOUT = field('timeout', period, 'The maximum time to wait for each check.', {
  absent: 'the interval, but from 500ms to 6s',
});
const FAILURES = field(
  'failure threshold',
  count,
  'The number of consecutive failures that make an address unhealthy.',
  {
    default: '3',
    synonyms: ['unhealthy threshold'],
  },
);
const SUCCESSES = field('success threshold', count, 'The number of consecutive successes that make it healthy again.', {
  absent: 'the failure threshold',
  synonyms: ['healthy threshold'],
});
const DEEP = field(
  'deep',
  yesOrNo,
  'Whether a check reads a key that no cache holds, so that it also fails with the components behind the address.',
  { default: 'no' },
);
const HEALTH_CHECK = field(
  'health check',
  record([INTERVAL, CHECK_TIMEOUT, FAILURES, SUCCESSES, DEEP], either(valueAs(INTERVAL), yesForDefaults)),
  'Three checkers probe every address. It leaves the answers when all consider it unhealthy. If no address is healthy, all are used.',
  { absent: 'none', synonyms: ['health checks', 'healthcheck'] },
);

const QUERY_TIMEOUT = field(
  'query timeout',
  period,
  'The maximum time for which a resolver waits for the name servers. The request then fails, or uses a stale answer.',
  { default: '5s', source: 'resolv.conf: timeout' },
);

const QUIET = field('after', duration, 'The time for which it must stay healthy first.', { default: '0' });
const OVER = field('over', duration, 'The time over which it then regains its traffic.', { default: '0' });
const MAX_LAG = field(
  'max lag',
  duration,
  'It stays unhealthy until the replicas in its region are at most this far behind their primary.',
  { absent: 'no limit', synonyms: ['max replication lag'] },
);
const FAIL_BACK = field(
  'fail back',
  record([QUIET, OVER, MAX_LAG], valueAs(QUIET)),
  'The conditions on which a recovered address returns to the answers.',
  { absent: 'immediately', synonyms: ['failback'] },
);

export const DNS: ComponentType = {
  // The key differs from the name, so that designs with a custom type named `dns` keep working.
  ...term('dns', { key: 'dns name', synonyms: ['route 53', 'route53', 'global load balancer', 'gslb'] }),
  description:
    'A DNS name for the components that it calls. Clients cache its answers and call those components directly. Traffic leaves a failed address within `failure threshold` × `every` + `timeout` + `ttl`.',
  fields: [
    NAME_SERVERS,
    POLICY,
    WEIGHTS,
    TTL,
    HEALTH_CHECK,
    FAIL_BACK,
    RESOLVERS,
    IGNORE_TTL,
    SERVE_STALE,
    QUERY_TIMEOUT,
  ],
  calls: { count: 'at least one', options: [] },
  picksOneCallee: true,
  rejectCaller: ({ type }, { name }) =>
    type.clients === undefined ? `only clients resolve names; call a load balancer instead of "${name}"` : undefined,
  companions: {
    checkers: {
      instances: () => CHECKERS,
      isControlPlane: true,
      isPresent: (dns) => isSet(dns, HEALTH_CHECK),
      build: buildChecker,
    },
  },
  actions: [drainAddresses, shiftTraffic],
  usage,
  validate: (dns, design) => [
    ...routingProblems(dns, design),
    ...failBackProblems(dns, design),
    ...callProblems(dns, design),
  ],
  locator(dns, site) {
    const ignoring = valueOf(dns, IGNORE_TTL);
    return site.use({ resolvedName }).resolvedName({
      name: dns.name,
      servers: refsOf(site, dns.name),
      resolvers: valueOf(dns, RESOLVERS),
      ...defined({
        region: site.location?.region,
        staleFor: valueOf(dns, SERVE_STALE) || undefined,
        timeout: valueOf(dns, QUERY_TIMEOUT),
      }),
      ...(ignoring && {
        minTtl: valueOf({ values: ignoring }, IGNORED_FOR),
        minTtlShare: valueOf({ values: ignoring }, IGNORING_SHARE),
      }),
    });
  },
  isManaged: (dns) => !isSet(dns, NAME_SERVERS),
  build: buildNameServer,
};

function checkTiming(dns: Component): { readonly interval: Micros; readonly timeout: Micros } {
  const check = { values: valueOf(dns, HEALTH_CHECK) ?? {} };
  const interval = valueOf(check, INTERVAL);
  return { interval, timeout: valueOf(check, CHECK_TIMEOUT) ?? Math.min(s(6), Math.max(ms(500), interval)) };
}

function buildNameServer(dns: Component, site: Site): AnyNodeOptions {
  const use = site.use({
    failoverRouting,
    geolocationRouting,
    multivalueRouting,
    nameServer,
    nearestRouting,
    weightedRouting,
  });
  const sets = recordSetsOf(dns, site);
  const policy = valueOf(dns, POLICY);
  const given = policy === 'weighted' ? valueOf(dns, WEIGHTS) : undefined;
  const weights = new Map(given && weightsOf(sets, given));
  const records = sets.flatMap(({ set, region, nodes }) =>
    nodes.map((target) => ({ target, set, ...defined({ region, weight: weights.get(set) }) })),
  );
  const routing = policy === 'multivalue' ? use.multivalueRouting() : use[`${policy}Routing`]();
  const { interval, timeout } = checkTiming(dns);
  const back = { values: valueOf(dns, FAIL_BACK) ?? {} };
  return asNode({
    actor: use.nameServer({
      zone: { [dns.name]: { records, routing, ttl: valueOf(dns, TTL) } },
      ...(isSet(dns, HEALTH_CHECK) ? { reportTtl: 2 * interval + timeout } : {}),
      ...(isSet(dns, FAIL_BACK) ? { failBack: { quiet: valueOf(back, QUIET), over: valueOf(back, OVER) } } : {}),
    }),
  });
}

function buildChecker(dns: Component, site: Site): AnyNodeOptions {
  const check = { values: valueOf(dns, HEALTH_CHECK) ?? {} };
  const sets = recordSetsOf(dns, site);
  const maxLag = valueOf({ values: valueOf(dns, FAIL_BACK) ?? {} }, MAX_LAG);
  return asNode({
    actor: site.use({ healthChecker }).healthChecker({
      targets: sets.flatMap(({ nodes }) => nodes as readonly NodeRef<CheckedProtocol>[]),
      notify: refsOf<NameServerProtocol>(site, dns.name),
      ...checkTiming(dns),
      threshold: valueOf(check, FAILURES),
      afterCrash: 'unknown',
      ...(isSet(check, SUCCESSES) ? { up: valueOf(check, SUCCESSES) as number } : {}),
      ...(valueOf(check, DEEP) ? { deep: true } : {}),
      ...(maxLag === undefined ? {} : { catchUp: { maxLag, replicas: localReplicasOf(sets, site) } }),
    }),
  });
}

function usage(dns: Component, { components, run }: Design): readonly Usage[] {
  const servers = valueOf(dns, NAME_SERVERS);
  const callers = components.filter(({ calls }) => calls.some(({ to }) => to === dns.name)).length;
  const callees = components.filter(({ name }) => dns.calls.some(({ to }) => to === name));
  const addresses = isSet(dns, HEALTH_CHECK) ? callees.reduce((sum, one) => sum + valueOf(one, INSTANCES), 0) : 0;
  const queries = callers * valueOf(dns, RESOLVERS) * servers * (1 + run / valueOf(dns, TTL));
  return [
    { ...TICKS, path: pathTo(dns, TTL), amount: queries },
    { ...TICKS, path: pathTo(dns, HEALTH_CHECK), amount: (CHECKERS * addresses * run) / checkTiming(dns).interval },
  ];
}

function routingProblems(dns: Component, design: Validation): readonly Inconsistency[] {
  const allWeights = design.valuesOf(dns, WEIGHTS);
  const path = pathTo(dns, WEIGHTS);
  if (allWeights.length > 0 && !design.valuesOf(dns, POLICY).includes('weighted') && !design.isUnparsed(dns, POLICY))
    return [{ path, message: '`weights` apply only to one policy; set `policy: weighted`' }];
  const names = allWeights.flatMap((weights) => weights.map(([name]) => name));
  return unknownSelectors(names, WEIGHTS, dns, design).map(({ message }) => ({ path, message }));
}

function failBackProblems(dns: Component, design: Validation): readonly Inconsistency[] {
  const back = valueOf(dns, FAIL_BACK);
  if (back === undefined || design.isUnparsed(dns, HEALTH_CHECK)) return [];
  const path = pathTo(dns, FAIL_BACK);
  if (design.valuesOf(dns, HEALTH_CHECK).length === 0)
    return [{ path, message: 'without health checks, no address fails over; set `health check`' }];
  const isUnclear = [...design.components.values()].some((one) => !design.knowsCalleesOf(one));
  const holdsData = (callee: Component): boolean =>
    replicatedStoresBehind(callee, design).some((store) =>
      regionsOf(store).some((one) => regionsOf(callee).includes(one)),
    );
  return problemIf(
    isSet({ values: back }, MAX_LAG) && !isUnclear && !calleesOf(dns, design).some(holdsData),
    `${path}.${MAX_LAG.key}`,
    'no callee reaches a replica in its own region; give a store `replicas` and `regions`, or remove `max lag`',
  );
}

function callProblems(dns: Component, design: Validation): readonly Inconsistency[] {
  const groups = dns.calls.flatMap((call) => {
    const callee = design.components.get(call.to);
    if (callee !== undefined && initialInstances(callee) < valueOf(callee, INSTANCES)) {
      const message = `the instances of "${call.to}" come and go, so DNS cannot list them; put a load balancer in front of it`;
      return [{ path: pathToCall(dns, call), message }];
    }
    return problemIf(
      callee !== undefined && isReplicaGroup(callee),
      pathToCall(dns, call),
      `DNS cannot tell the primary of "${call.to}" from its replicas; put a server in front of it`,
    );
  });
  const multiplexed = [...design.components.values()].flatMap((caller) =>
    caller.calls.flatMap((call) =>
      problemIf(
        (caller === dns || call.to === dns.name) && design.valuesOf(caller, CONNECTIONS, call).includes('multiplexed'),
        `${pathToCall(caller, call)}.${CONNECTIONS.key}`,
        'connections to the addresses of a DNS name are always pooled; remove `connections`',
      ),
    ),
  );
  return [...groups, ...multiplexed];
}

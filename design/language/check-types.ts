/** The checks that a YAML design can list. Their names are also the titles of verdicts, which repros store. */
import { DECLINED } from '../../models/base/component-request.ts';
import {
  availabilitySlo,
  errorRateSlo,
  forCalls,
  goodputRecovers,
  latencySlo,
  RECOVERY_SHARE,
  type Check,
  type PlannedDisturbance,
} from '../../sim/internal.ts';
import { SLOS } from '../../sim/slo/sentence.ts';
import type { SessionRule } from '../checks/session-reads.ts';
import type { ComponentDesign, Design } from '../core/design.ts';
import { field, isSet, type Field } from '../core/field.ts';
import { DEFAULT_SCOPE, scoped, targetsOf } from '../../sim/slo/scoped-target.ts';
import {
  availabilityTarget,
  delayTargets,
  errorRateTarget,
  isPercentile,
  latencyTargets,
  percentileLimit,
  type RatioTarget,
} from '../../sim/slo/slo-targets.ts';
import { either } from '../core/record-types.ts';
import { ABSENT, none, unlimited } from '../core/special-values.ts';
import { plainName, term } from '../core/terms.ts';
import {
  oneOf,
  phrase,
  RATE,
  rateLimit,
  staleness,
  within,
  type LatencyTarget,
  type ValueType,
} from '../core/value-types.ts';
import { freshReadsOf, NO_LOST_UPDATES, type ComponentCheck, type Subject } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { componentName, type UseModels } from '../framework/site.ts';
import { COMPONENT_TYPES, withType } from './component-types.ts';
import { RECOVERY, recoveryTarget } from './recovery-target.ts';
import {
  callScopeOf,
  clientQueueDelayOf,
  consumerCompletionOf,
  consumerDelayOf,
  hasRequestQueue,
  receivesCalls,
  replicationLagOf,
  requestQueueDelayOf,
  type Callee,
} from './slo-checks.ts';

type RequestCheck = (
  name: string,
  target: unknown,
  use: UseModels,
  design?: { readonly disturbances: readonly PlannedDisturbance[]; readonly expectsRejections: boolean },
) => Check;

interface Traits {
  /** Present if the check looks only at the requests of a client group. The other checks are implemented by component types. */
  readonly buildForClients?: RequestCheck;
  /** Present if the check can measure the calls to a component or an endpoint that it names as its scope. */
  readonly callees?: { includes(type: ComponentType): boolean; build(callee: Callee): Check };
  /** Builds the check for one component and the client group that it names, if the component's own check cannot. */
  readonly buildForWriters?: (subject: Subject) => Check;
  /** Its target is a recovery time, which also applies to the work that requests leave to queues and consumers. */
  readonly coversWork?: true;
  /** Builds one check for all components, given any of them. */
  readonly buildForAll?: (subject: Subject) => Check;
  /** Returns the implementation for a type that does not list one under `checks`. */
  readonly implementationFor?: (type: ComponentType) => ComponentCheck | undefined;
  /** It can name every type that lists this other check under `isScopeOf`. */
  readonly hasScopesOf?: string;
  /** The check has one verdict for all components, instead of one for each. */
  readonly hasOneVerdict?: true;
  readonly synonyms?: readonly string[];
}

export interface CheckType extends Field, Omit<Traits, 'synonyms'> {
  /** The value type of the target, without a scope. */
  readonly target: ValueType;
}

const guarantee = (name: string, target: ValueType, description: string, traits: Traits = {}): CheckType => ({
  ...field(name, scoped(target), description, { absent: 'none', keywords: none(ABSENT) }),
  ...traits,
  target,
});

const objective = (name: string, target: ValueType, description: string, traits: Traits = {}): CheckType => ({
  ...guarantee(name, target, description, traits),
  keywords: { ...none(ABSENT), ...unlimited(ABSENT) },
});

/** The traits of an SLO on the requests of clients, the jobs of workers, or the calls to a component. */
const onRequests = (build: RequestCheck, ...synonyms: readonly string[]): Traits => ({
  synonyms,
  hasOneVerdict: true,
  hasScopesOf: 'latency',
  buildForClients: build,
  callees: {
    includes: receivesCalls,
    build: (callee) =>
      callee.use({ forCalls }).forCalls(callScopeOf(callee), build(callee.name, callee.target, callee.use)),
  },
});

const latency: RequestCheck = (name, target, use) =>
  use({ latencySlo }).latencySlo({ ...(target as LatencyTarget), name });

const availability: RequestCheck = (name, target, use) => {
  const { share, ...rest } = target as RatioTarget;
  return use({ availabilitySlo }).availabilitySlo({ atLeast: share, ...rest, name });
};

const errorRate: RequestCheck = (name, target, use) => {
  const { share, ...rest } = target as RatioTarget;
  return use({ errorRateSlo }).errorRateSlo({ atMost: share, ...rest, name });
};

const percentile = (name: string, ...synonyms: readonly string[]): CheckType =>
  objective(
    name,
    percentileLimit(name),
    `Short for \`latency: ${synonyms[0] ?? name} <= <duration>\`.`,
    onRequests(latency, ...synonyms, ...[name, ...synonyms].map((one) => `${one} latency`)),
  );

const sessionGuarantee = (name: SessionRule['guarantee'], description: string): CheckType =>
  guarantee(name, oneOf(term('always', { synonyms: ['yes', 'true'] })), description, {
    buildForAll: (subject) => freshReadsOf(subject, undefined, name),
    implementationFor: ({ checks }) =>
      checks?.['reads'] && { build: (subject) => freshReadsOf(subject, componentName(subject.component), name) },
    hasScopesOf: 'reads',
    hasOneVerdict: true,
  });

/** The stores that can have replicas are those in which a write replaces the value of its key. */
const ON_UPDATES: Traits = {
  implementationFor: ({ checks }) => checks?.['convergence'] && NO_LOST_UPDATES,
  hasOneVerdict: true,
};

const admittedLimit = phrase('a limit such as `at most 120/s`', `(?:at most |<=? ?)?(${RATE})`, ([text]) =>
  rateLimit.parse(text),
);

export const METRICS = objective(
  'metrics',
  SLOS.metrics.target,
  'A metric of the whole run is within a limit, as with `--slo`. The name of the check is optional: `goodput >= 100/s`.',
  { hasOneVerdict: true },
);

export const CHECK_TYPES: readonly CheckType[] = [
  objective(
    'latency',
    latencyTargets,
    'This percentage of requests succeeds in time, counted from when each was due. A failed request counts as late. Separate several percentiles with commas.',
    onRequests(latency, ...SLOS.latency.synonyms),
  ),
  ...['p50', 'p90', 'p95', 'p99'].map((name) => percentile(name)),
  percentile('p999', 'p99.9'),
  objective(
    'availability',
    availabilityTarget,
    'At least this percentage of requests succeeds. Rejections, timeouts and connection failures are errors.',
    onRequests(availability, ...SLOS.availability.synonyms),
  ),
  objective(
    'error rate',
    errorRateTarget,
    'At most this percentage of requests fails. Write 0% to allow no error.',
    onRequests(errorRate, ...SLOS['error rate'].synonyms),
  ),
  objective(
    RECOVERY,
    recoveryTarget,
    'The goodput of each endpoint, of reads and writes, and of each shard returns to 90% of its baseline within this time after the last fault, release, rate spike or disruptive action, such as one that lowers capacity. Expected rejections that rise with a fault are not goodput. After a fault or a loss of capacity, queued work must also resume. `outages up to 35s` lets each fault make requests miss the SLOs for that long.',
    {
      hasOneVerdict: true,
      coversWork: true,
      buildForClients: (
        name,
        target,
        use,
        { disturbances, expectsRejections } = { disturbances: [], expectsRejections: false },
      ) =>
        use({ goodputRecovers }).goodputRecovers({
          within: target as number,
          share: RECOVERY_SHARE.measured,
          ...(disturbances.length === 0 ? {} : { disturbances }),
          ...(expectsRejections && { rejectedOutput: DECLINED }),
          name,
        }),
    },
  ),
  objective(
    'queue delay',
    delayTargets,
    'This percentage of messages reaches a worker or the consumer of a log in time or, for a server, of requests gets a core. One that is overdue at the end of the run counts as late.',
    {
      synonyms: ['queue time', 'queueing delay', 'consumer lag'],
      hasScopesOf: 'messages',
      buildForWriters: clientQueueDelayOf,
      implementationFor: consumerDelayOf,
      callees: { includes: hasRequestQueue, build: requestQueueDelayOf },
    },
  ),
  objective(
    'completion time',
    delayTargets,
    'This percentage of messages is processed in time, from the publish to the end of the job, across redeliveries. One that is dead-lettered, dropped or overdue at the end of the run counts as late.',
    { hasScopesOf: 'messages', implementationFor: consumerCompletionOf },
  ),
  objective(
    'replication lag',
    delayTargets,
    'Each replica applies this percentage of writes in time after their commit. A write that is overdue at the end of the run counts as late.',
    { synonyms: ['replica lag'], implementationFor: replicationLagOf },
  ),
  METRICS,
  guarantee(
    'writes',
    oneOf(term('never lost', { synonyms: ['durable'] })),
    'Every write of a successful request reaches its stores, and they keep what they acknowledged (durability). A loss counts even if the key is written again.',
  ),
  guarantee(
    'updates',
    oneOf('never lost'),
    'No request that reads a key and then writes it replaces a write that it has not seen, as in a double booking.',
    ON_UPDATES,
  ),
  {
    ...guarantee(
      'lost updates',
      oneOf(term('none', { synonyms: ['never'] })),
      'The same as `updates: never lost`.',
      ON_UPDATES,
    ),
    keywords: { off: ABSENT },
    absent: 'off',
  },
  guarantee(
    'reads',
    staleness,
    'Every read returns the last acknowledged write (linearizability), or one that was the last within the limit, for clients and for the callers of each store or cache.',
    {
      buildForAll: freshReadsOf,
      hasOneVerdict: true,
    },
  ),
  sessionGuarantee(
    'read your writes',
    'No read returns a value that is older than a write of its session. A session is one of the `users` of a client group, or a whole group with a `rate`.',
  ),
  sessionGuarantee('monotonic reads', 'No read returns a value that is older than one that its session has read.'),
  guarantee(
    'convergence',
    within,
    'While no fault affects them, the replicas of a key agree within this time (eventual consistency).',
  ),
  guarantee(
    'concurrent writes',
    oneOf(term('kept', { synonyms: ['never discarded', 'never lost'] })),
    'No acknowledged write is discarded in favour of a write that had not seen it. Version vectors keep both.',
  ),
  guarantee(
    'primaries',
    oneOf('at most one'),
    'No primary or leader commits a new write after another has taken over (no split brain).',
  ),
  guarantee(
    'rate limit',
    either<unknown>(oneOf(term('kept', { synonyms: ['never exceeded'] })), admittedLimit),
    'All instances of a rate limiter together admit at most this many requests in any such period, for each value of `per`. `kept` is its own `rate` at the time, plus the `burst` of a bucket.',
  ),
  guarantee(
    'message order',
    oneOf('per key'),
    'The messages of one key are processed in the order of their publication. A repeat does not count. It also covers a log processor with `calls`.',
    { synonyms: ['order'] },
  ),
  guarantee(
    'messages',
    oneOf('never lost'),
    'Every acknowledged message is processed, held in a dead-letter queue, or still on its way. A log must instead keep it, whatever its consumers do.',
  ),
  guarantee(
    'payments',
    oneOf(term('charged once', { synonyms: ['exactly once'] })),
    'Every successful request is charged once or is still on its way, and no request is charged twice.',
  ),
  guarantee(
    'effects',
    oneOf(term('exactly once', { key: 'once each' })),
    'Every acknowledged call or message has one effect or is still on its way, and none has two (exactly-once processing).',
  ),
  guarantee(
    'windows',
    oneOf(term('exactly once', { key: 'each event once' })),
    'Every event is counted once in the results or is still pending. An event that is too late for its window counts as missing.',
  ),
  guarantee(
    'pages',
    oneOf('each row once'),
    'Every row that the previous listing returned is returned exactly once by the next listing.',
  ),
  guarantee(
    'locks',
    oneOf(term('mutual exclusion', { key: 'one holder at a time' })),
    'No lock holder writes after a later holder has written.',
  ),
];

export const checkTypeOf = (name: string): CheckType => CHECK_TYPES.find(({ key }) => key === name) as CheckType;

/** Returns how a check is built for components of a type, unless it looks only at requests. */
export const implementationOf = (type: ComponentType, check: string): ComponentCheck | undefined =>
  type.checks?.[check] ?? checkTypeOf(check).implementationFor?.(type);

/** Returns whether the scopes of a check are client groups. */
export const isAboutClients = (check: string): boolean =>
  check === METRICS.key || checkTypeOf(check).buildForClients !== undefined;

/** Returns whether a check is evaluated for components of a type, provided that they set the field that it may require. */
export const supportsCheck = (type: ComponentType, check: string): boolean =>
  isAboutClients(check) ? type.clients !== undefined : implementationOf(type, check) !== undefined;

/** Returns whether a check is evaluated for this component. */
export function isCheckedBy(component: Component, check: string): boolean {
  const required = implementationOf(component.type, check)?.requires;
  return supportsCheck(component.type, check) && (required === undefined || isSet(component, required));
}

const listsScope = ({ isScopeOf = [] }: ComponentType, check: string): boolean =>
  isScopeOf.includes(check) || isScopeOf.includes(checkTypeOf(check).hasScopesOf ?? check);

/** Returns whether a check that names a component of this type measures the calls to it. */
export const measuresCalls = (type: ComponentType, check: string): boolean =>
  !supportsCheck(type, check) && !listsScope(type, check) && checkTypeOf(check).callees?.includes(type) === true;

/** Returns whether a check can name a component of this type as its scope, although it does not cover it by default. */
export const isOtherScope = (type: ComponentType, check: string): boolean =>
  listsScope(type, check) || measuresCalls(type, check);

/** Describes the types that a check is evaluated for, such as `queue` or ``workers with `inbox` ``. */
export const checkedTypeNames = (check: string): readonly string[] =>
  COMPONENT_TYPES.filter((type) => supportsCheck(type, check)).map((type) => {
    const required = implementationOf(type, check)?.requires;
    return required === undefined ? type.name : `${type.name} with \`${required.name}\``;
  });

/** Returns every name that `expect` can use: `latency`, `latency (users)` and so on. */
export const checkTitlesOf = ({ checks, components }: Design): readonly string[] =>
  checks.flatMap(({ name, value }) => {
    const scopes = targetsOf(value).flatMap(([scope]) =>
      scope === DEFAULT_SCOPE ? defaultScopes(name, components) : scope,
    );
    return [name, ...new Set(scopes.map((scope) => `${name} (${scope})`))];
  });

/** Returns whether a check without a scope has one verdict for these components, instead of one for each. */
export const hasOneTitle = (check: string, components: readonly Component[]): boolean =>
  checkTypeOf(check).hasOneVerdict === true ||
  (components.length > 0 &&
    components.filter(({ type }) => implementationOf(type, check)?.sharesTitle !== true).length < 2);

function defaultScopes(name: string, all: readonly ComponentDesign[]): readonly string[] {
  const components = all.map(withType).filter((part) => isCheckedBy(part, name));
  return hasOneTitle(name, components) ? [] : components.map((part) => part.name);
}

/**
 * Returns the title that a name under `expect` stands for. Letter case and dashes do not matter, and `latency` and a percentile such as
 * `p99` stand for each other if the design has only one of them.
 */
export function findTitle(name: string, titles: readonly string[]): string | undefined {
  const asLatency = (title: string): string =>
    plainName(title).replace(/^\S+/, (check) => (isPercentile(check) ? 'latency' : check));
  const similar = titles.filter((title) => asLatency(title) === asLatency(name));
  const isAlias = similar.length === 1 && [name, ...similar].some((one) => plainName(one) === asLatency(name));
  return titles.find((title) => plainName(title) === plainName(name)) ?? (isAlias ? similar[0] : undefined);
}

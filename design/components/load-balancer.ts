/** The `load balancer` component. */
import { s } from '../../sim/index.ts';
import { loadBalancer, type LoadBalancerOptions } from '../../models/balancer/load-balancer.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import type { Design, Values } from '../core/design.ts';
import { field, givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { MAX_DURATION, TICKS } from '../core/limits.ts';
import { either, mapped, record, yesForDefaults } from '../core/record-types.ts';
import { ABSENT, never, noLimit, none, unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, countFromZero, every, nameList, oneOf, percent, period, yesOrNo } from '../core/value-types.ts';
import {
  activeCallees,
  choiceOptions,
  choiceProblems,
  isRouted,
  POLICY,
  ROUTES,
  WEIGHTS,
} from '../framework/backend-choice.ts';
import { PREFER } from '../framework/call-fields.ts';
import { CALL_TIMEOUT, RETRIES } from '../framework/calls.ts';
import { isControlled } from '../framework/controller.ts';
import { distancesTo, localityWarnings, missingLocation } from '../framework/locality.ts';
import { groupSize } from '../framework/replication.ts';
import { hasLocalSessions } from '../framework/server-fields.ts';
import { COST, INSTANCES, MTBF, timeoutField } from '../framework/standard-fields.ts';
import type { Component, ComponentType, Usage } from '../framework/component-type.ts';
import { BALANCER_RETRY_ON, finalCodesOf, retryOnOf } from '../framework/proxy-retries.ts';
import { asNode, componentName, defined, refsOf, type Site } from '../framework/site.ts';
import {
  harmless,
  noEffectIf,
  pathTo,
  problemIf,
  type Inconsistency,
  type Validation,
} from '../framework/validation.ts';

const TIMEOUT = timeoutField('The maximum time to wait for each backend.', '60s', 'nginx: proxy_read_timeout');
const TOTAL_TIMEOUT = field(
  'total timeout',
  period,
  "The maximum time for all attempts of a request together, like Envoy's route timeout.",
  { absent: 'no limit', keywords: noLimit(ABSENT) },
);
const CONNECT_TIMEOUT = field(
  'connect timeout',
  period,
  'The time within which a backend must accept a new connection. A request that never connected is retried, even a write. `timeout` includes this time. The handshake needs a round trip, but adds no latency.',
  { absent: 'requests use open connections, so the outcome on a dead machine is unknown', keywords: none(ABSENT) },
);
const BACKEND_RETRIES = field(
  'retries',
  countFromZero,
  'The number of other backends that are tried after a failure that `retry on` covers.',
  {
    absent: 'all',
    keywords: { ...never(0), ...unlimited(ABSENT), 'at every other backend': ABSENT },
  },
);
const HEALTH_CHECK = field(
  'health check',
  every,
  'The interval of active health checks. Without them, only failed requests mark a backend as down.',
  {
    absent: 'none',
    key: 'probes',
    synonyms: ['health checks', 'healthcheck'],
    ticks: 'per callee',
  },
);

const CHECK_TIMEOUT = field(
  'health check timeout',
  period,
  'The maximum time to wait for the response to a health check.',
  {
    absent: 'the interval',
  },
);
const UNHEALTHY = field(
  'unhealthy threshold',
  count,
  'The number of consecutive failed health checks that ejects a backend.',
  { default: '2' },
);
const HEALTHY = field(
  'healthy threshold',
  count,
  'The number of consecutive passed health checks that brings a backend back.',
  { default: '2' },
);
const PANIC = field(
  'panic threshold',
  percent,
  'If fewer backends than this are healthy, all are used. Envoy uses 50%. With 0%, requests fail while no backend is healthy.',
  { absent: 'all are used if none is healthy', keywords: none(0) },
);
const SLOW_START = field(
  'slow start',
  period,
  "The time over which a returning or new backend gets its full share of the requests. Its weight follows Envoy's formula.",
  {
    absent: 'none',
  },
);

const BACKUP = field(
  'backup',
  nameList,
  'The callees that get requests only while no other backend is available, as in nginx.',
  { absent: 'none' },
);
export const EMBEDDED = field(
  'embedded',
  yesOrNo,
  'Whether it is part of its callers, like an nginx `upstream`. It is then no machine, and `weak-points` and searches do not fail it.',
  { default: 'no' },
);

const CONSECUTIVE_ERRORS = field(
  'consecutive errors',
  count,
  'The number of consecutive errors, rejections or timeouts that ejects a backend.',
  { default: '5' },
);
const EJECTION_TIME = field(
  'ejection time',
  period,
  'The length of the first ejection. It is multiplied by the number of ejections, up to 5m, and extended to the end of an `interval`.',
  { default: '30s', limit: MAX_DURATION },
);
const MAX_EJECTED = field(
  'max ejected',
  percent,
  'The percentage of backends that can be ejected at once. With 10%, none of fewer than ten backends can be.',
  { default: '10%' },
);
const ALWAYS_EJECT_ONE = field(
  'always eject one',
  yesOrNo,
  'Whether one backend can be ejected regardless of `max ejected`.',
  { default: 'no', synonyms: ['always eject one host'] },
);
const SUCCESS_RATE = field(
  'success rate',
  yesOrNo,
  'Whether a success rate 1.9 standard deviations below the mean ejects a backend. It takes five backends with 100 requests each in one `interval`.',
  { default: 'yes' },
);
const SWEEP_INTERVAL = field(
  'interval',
  period,
  'The interval at which success rates are compared and ejected backends return.',
  { default: '10s', limit: MAX_DURATION },
);
const ENDS_EJECTION = field(
  'health check ends ejection',
  yesOrNo,
  'Whether a passed `health check` brings an ejected backend back at once, even if its requests still fail.',
  { default: 'yes' },
);
const OUTLIER_DETECTION = field(
  'outlier detection',
  record(
    [CONSECUTIVE_ERRORS, EJECTION_TIME, MAX_EJECTED, ALWAYS_EJECT_ONE, SUCCESS_RATE, SWEEP_INTERVAL, ENDS_EJECTION],
    either<Values>(
      yesForDefaults,
      mapped(oneOf('no', 'false', 'off', 'none'), () => ({ isOff: true })),
    ),
  ),
  'Ejects backends whose requests fail. `yes` and a map have the defaults of Envoy.',
  { absent: '3 timeouts or resets eject a backend for 5s', keywords: {} },
);

const NO_HEALTH_CHECKS = 'the load balancer makes no health checks; set `health check: every 5s`';

/** The parser turns `outlier detection: no` into a record with this single key. */
const isOff = (values: Values): boolean => values['isOff'] === true && Object.keys(values).length === 1;

/** Without `outlier detection`, the model's own simple rule applies. With it, every option follows Envoy. */
function passiveOptions(component: Component): Pick<LoadBalancerOptions<never, never>, 'passive'> {
  const values = valueOf(component, OUTLIER_DETECTION);
  // The preferred backends may be the majority, and traffic leaves them only if they can all be ejected.
  if (values === undefined)
    return isSet(component, PREFER) || isSet(component, BACKUP) ? { passive: { maxEjected: 1 } } : {};
  if (isOff(values)) return { passive: false };
  const ejectFor = valueOf({ values }, EJECTION_TIME);
  return {
    passive: {
      failures: valueOf({ values }, CONSECUTIVE_ERRORS),
      countRejections: true,
      ejectFor,
      maxEjectFor: Math.max(ejectFor, s(300)),
      maxEjected: valueOf({ values }, MAX_EJECTED),
      alwaysEjectOne: valueOf({ values }, ALWAYS_EJECT_ONE),
      interval: valueOf({ values }, SWEEP_INTERVAL),
      likeEnvoy: true,
      ...(valueOf({ values }, SUCCESS_RATE) ? { successRate: {} } : {}),
    },
  };
}

/** Warns about settings under which no backend is ever ejected, or which have nothing to act on. */
function outlierWarnings(component: Component, design: Validation): readonly Inconsistency[] {
  const values = valueOf(component, OUTLIER_DETECTION);
  if (values === undefined || isOff(values)) return [];
  const path = pathTo(component, OUTLIER_DETECTION);
  const callees = component.calls.flatMap(({ to }) => design.components.get(to) ?? []);
  const backends = callees.reduce((sum, one) => sum + groupSize(one), 0);
  const ejectsNone =
    backends > 0 && 1 / backends > valueOf({ values }, MAX_EJECTED) && !valueOf({ values }, ALWAYS_EJECT_ONE);
  const message = `no backend is ever ejected, because 1 of ${backends} exceeds \`max ejected\`; raise it, or set \`always eject one: yes\``;
  return [
    ...(ejectsNone ? harmless([{ path, message, isWarning: true }]) : []),
    ...harmless(
      noEffectIf(
        givenValue({ values }, SUCCESS_RATE) === true && backends < 5,
        `${path}.${SUCCESS_RATE.key}`,
        'success rates are compared only among five or more backends; add instances',
      ),
    ),
    ...noEffectIf(
      isSet({ values }, ENDS_EJECTION) && design.valuesOf(component, HEALTH_CHECK).length === 0,
      `${path}.${ENDS_EJECTION.key}`,
      NO_HEALTH_CHECKS,
    ),
  ];
}

/** Comparing success rates needs a timer on each instance, whose ticks count towards the limits of a run. */
function usage(component: Component, { run }: Design): readonly Usage[] {
  const values = valueOf(component, OUTLIER_DETECTION);
  if (values === undefined || isOff(values) || !valueOf({ values }, SUCCESS_RATE)) return [];
  const amount = (run / valueOf({ values }, SWEEP_INTERVAL)) * valueOf(component, INSTANCES);
  return [
    {
      ...TICKS,
      path: pathTo(component, OUTLIER_DETECTION),
      amount,
    },
  ];
}

/** Health checks run only if the design gives their interval, which is also their default timeout. */
function activeOptions(component: Component): Pick<LoadBalancerOptions<never, never>, 'active'> {
  const interval = valueOf(component, HEALTH_CHECK);
  if (interval === undefined) return {};
  const thresholds = defined({ down: givenValue(component, UNHEALTHY), up: givenValue(component, HEALTHY) });
  const values = valueOf(component, OUTLIER_DETECTION) ?? {};
  const ejection = valueOf({ values }, ENDS_EJECTION) ? {} : { endsEjection: false };
  return { active: { interval, timeout: valueOf(component, CHECK_TIMEOUT) ?? interval, ...thresholds, ...ejection } };
}

/** A timeout or a number of retries can also be written on the calls. The largest applies to all backends. */
function settingOf<T extends number | undefined>(component: Component, own: Field<T>, option: Field<number>): T {
  const onCalls = component.calls.flatMap((call) => givenValue(call, option) ?? []);
  return isSet(component, own) || onCalls.length === 0 ? valueOf(component, own) : (Math.max(...onCalls) as T);
}

function localityProblems(component: Component, design: Validation): readonly Inconsistency[] {
  const path = pathTo(component, PREFER);
  const callees = component.calls.flatMap(({ to }) => design.components.get(to) ?? []);
  const errors = design
    .valuesOf(component, PREFER)
    .flatMap((one) => missingLocation(one, [component, ...callees], design) ?? []);
  return [
    ...errors.map((message) => ({ path, message })),
    ...problemIf(
      design.valuesOf(component, PREFER).length > 0 && callees.some(hasLocalSessions),
      path,
      'a backend keeps sessions in memory, so each user must stay on one instance; remove `prefer`',
    ),
    ...localityWarnings(valueOf(component, PREFER), component, callees, path),
  ];
}

function backupProblems(component: Component, design: Validation): readonly Inconsistency[] {
  const path = pathTo(component, BACKUP);
  const callees = component.calls.map(({ to }) => to);
  return design.valuesOf(component, BACKUP).flatMap((names) => [
    ...names.flatMap((name) =>
      problemIf(!callees.includes(name), path, `"${name}" is not a backend; add it to \`calls\``),
    ),
    ...problemIf(
      callees.every((name) => names.includes(name)),
      path,
      'every backend is a backup; leave at least one out',
    ),
    ...problemIf(
      design.valuesOf(component, PREFER).length > 0,
      path,
      '`prefer` also ranks the backends; remove one of the two',
    ),
  ]);
}

/** Puts the backends of `backup` on a second priority level, which gets traffic only while the first has none available. */
function backupPriorities(
  component: Component,
  callees: readonly Component[],
  site: Site,
): LoadBalancerOptions<never, never>['priorities'] {
  const names = valueOf(component, BACKUP);
  if (names === undefined) return undefined;
  const levels = callees.flatMap((one) => refsOf(site, one.name).map(() => Number(names.includes(componentName(one)))));
  // With this factor, one available backend keeps all the load on its level.
  return { levels, overProvisioning: levels.length };
}

export const LOAD_BALANCER: ComponentType = {
  ...term('load balancer', { key: 'balancer', synonyms: ['lb', 'api gateway'] }),
  description: 'Distributes requests over the instances of the components that it calls.',
  fields: [
    INSTANCES,
    POLICY,
    WEIGHTS,
    ROUTES,
    PREFER,
    TIMEOUT,
    TOTAL_TIMEOUT,
    CONNECT_TIMEOUT,
    BACKEND_RETRIES,
    BALANCER_RETRY_ON,
    HEALTH_CHECK,
    CHECK_TIMEOUT,
    UNHEALTHY,
    HEALTHY,
    OUTLIER_DETECTION,
    PANIC,
    SLOW_START,
    BACKUP,
    EMBEDDED,
  ],
  calls: { count: 'at least one' },
  picksOneCallee: true,
  routes: isRouted,
  endpoints: (component) => valueOf(component, ROUTES)?.map(([name]) => name) ?? [],
  probes: {
    needs: () => true,
    failsOver: true,
    passesOnErrors: (one) => isOff(valueOf(one, OUTLIER_DETECTION) ?? { isOff: true }),
  },
  usage,
  validate: (component, design) => [
    ...outlierWarnings(component, design),
    ...localityProblems(component, design),
    ...backupProblems(component, design),
    ...choiceProblems(component, design),
    ...[COST, MTBF].flatMap((one) =>
      problemIf(
        valueOf(component, EMBEDDED) && isSet(component, one),
        pathTo(component, one),
        'an embedded load balancer is no machine; set this on its callers',
      ),
    ),
    ...[CHECK_TIMEOUT, UNHEALTHY, HEALTHY].flatMap((one) =>
      problemIf(
        isSet(component, one) &&
          design.valuesOf(component, HEALTH_CHECK).length === 0 &&
          !design.isUnparsed(component, HEALTH_CHECK),
        pathTo(component, one),
        NO_HEALTH_CHECKS,
      ),
    ),
  ],
  build(component, site, index) {
    const use = site.use({ loadBalancer });
    const window = valueOf(component, SLOW_START);
    const retries = settingOf(component, BACKEND_RETRIES, RETRIES);
    const callees = activeCallees(component).map((name) => site.components.get(name) as Component);
    const backends = callees.flatMap(({ name }) => refsOf<ComponentProtocol>(site, name));
    const preference = valueOf(component, PREFER);
    return asNode({
      actor: use.loadBalancer<ComponentProtocol, unknown>({
        backends,
        ...choiceOptions(component, site, index, window !== undefined),
        timeout: settingOf(component, TIMEOUT, CALL_TIMEOUT),
        ...(retries === undefined ? {} : { attempts: 1 + retries }),
        retryOn: retryOnOf(component),
        ...finalCodesOf(retryOnOf(component), site),
        ...activeOptions(component),
        ...passiveOptions(component),
        ...defined({
          totalTimeout: valueOf(component, TOTAL_TIMEOUT),
          connectTimeout: valueOf(component, CONNECT_TIMEOUT),
          // A controller adds and removes instances during the run, so the list of backends changes.
          discovery: callees.some(isControlled) || undefined,
          priorities:
            preference === undefined
              ? backupPriorities(component, callees, site)
              : { levels: distancesTo(callees, preference, site.location) },
          role: valueOf(component, EMBEDDED) ? 'embedded balancer' : undefined,
          panic: valueOf(component, PANIC),
          failOpen: valueOf(component, PANIC) === 0 ? false : undefined,
          slowStart: window === undefined ? undefined : { window },
        }),
      }),
    });
  },
};

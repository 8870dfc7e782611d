/** The fields that describe how the instances of a server start, stop, scale and are probed. The defaults are those of Kubernetes. */
import type { Micros } from '../../sim/index.ts';
import type { AutoscaleOptions } from '../../models/deployment/horizontal-autoscaler.ts';
import type { ProbeOptions } from '../../models/deployment/service-controller-options.ts';
import type { ProbeHandling } from '../../models/deployment/versioned-server-options.ts';
import type { Values } from '../core/design.ts';
import { field, valueOf, type Field } from '../core/field.ts';
import { MAX_DURATION, upTo } from '../core/limits.ts';
import { either, record, valueAs, yesForDefaults } from '../core/record-types.ts';
import { ABSENT, FOREVER, noLimit, none } from '../core/special-values.ts';
import { suggestName } from '../core/suggestions.ts';
import {
  count,
  duration,
  every,
  nameList,
  NUMBER,
  oneOf,
  period,
  phrase,
  span,
  SPAN,
  yesOrNo,
} from '../core/value-types.ts';
import { OFF, positivePercent } from './call-fields.ts';
import type { Component, ScheduledEvent } from './component-type.ts';
import { componentName, defined, refOf, type Site } from './site.ts';
import { CALLS, pathTo, problemIf, type Inconsistency, type Validation } from './validation.ts';

export const STARTUP_TIME = field(
  'startup time',
  duration,
  'The time from the start of an instance until it serves requests: after a crash, in a rollout or when scaling out.',
  {
    absent: '1s with a controller, a release or `warm up`; otherwise none',
    synonyms: ['start up time', 'boot time'],
    limit: MAX_DURATION,
  },
);

const slowStart = phrase(
  'a factor and a duration, such as `3x for 30s`',
  `(${NUMBER}) ?x (?:for|over) (${SPAN})`,
  ([factor, text]) => {
    const lasts = span(text) ?? 0;
    return Number(factor) >= 1 && lasts > 0 ? { factor: Number(factor), for: lasts } : undefined;
  },
);

export const WARM_UP_TIME = field(
  'warm up',
  slowStart,
  'The factor for the CPU time of an instance that has just started. It falls linearly to 1 during this time.',
  { absent: 'none', synonyms: ['warmup'], limit: upTo<{ factor: number }>(1_000, 'x', ({ factor }) => factor) },
);
export const DRAIN = field(
  'drain',
  duration,
  'The time for which a stopping instance keeps serving while it fails its health checks, like a `preStop` sleep.',
  { absent: '0', synonyms: ['pre stop', 'prestop', 'connection draining'], limit: MAX_DURATION },
);
export const GRACE_PERIOD = field(
  'grace period',
  duration,
  'The time after draining in which requests in progress can finish. The others then fail. A hung instance that fails its liveness probe is killed after this time.',
  {
    default: '30s',
    synonyms: ['termination grace period'],
    keywords: { ...noLimit(FOREVER), ...none(0) },
    limit: MAX_DURATION,
  },
);
export const RESTART_BACKOFF = field(
  'restart backoff',
  duration,
  'The delay before an instance restarts after its second OOM kill or failed liveness probe. It doubles each time, up to 5m (CrashLoopBackOff).',
  { default: '10s', limit: MAX_DURATION },
);
export const FIRST_RESTART = field(
  'first restart',
  oneOf('immediate', 'after backoff'),
  'Whether the first restart, and the first after 10m of uptime, skips the `restart backoff`, as in Kubernetes.',
  { default: 'immediate' },
);
export const ENDPOINT_DELAY = field(
  'endpoint delay',
  duration,
  'With a controller, the time until callers learn that an instance has become ready or is leaving.',
  { default: '1s', limit: MAX_DURATION },
);

const MAX_INSTANCES = upTo(1_000);
const SCALE_MIN = field('min', count, 'The minimum number of instances.', {
  default: '1',
  synonyms: ['min replicas'],
  limit: MAX_INSTANCES,
});
export const SCALE_MAX = field('max', count, 'The maximum number of instances.', {
  isRequired: true,
  synonyms: ['max replicas'],
  limit: MAX_INSTANCES,
});
const SCALE_CPU = field('cpu', positivePercent, 'The target CPU utilisation.', {
  absent: '80% without `concurrency`',
  synonyms: ['target cpu'],
});
const SCALE_CONCURRENCY = field('concurrency', count, 'The target number of requests in progress per instance.', {
  absent: 'none',
});
const SCALE_EVERY = field('every', every, 'The interval between scaling decisions.', {
  default: '15s',
  synonyms: ['interval'],
  keywords: {},
});
const STABILISATION = field(
  'stabilisation window',
  duration,
  'The autoscaler follows the highest count that was recommended within this time.',
  {
    default: '5m',
    synonyms: ['stabilization window', 'cooldown'],
  },
);
const SCALE_UP_STEP = field(
  'scale up step',
  count,
  'The number of instances that one decision may add if doubling adds fewer. Use 4 for a Horizontal Pod Autoscaler that has a `behavior` section.',
  { absent: 'the count can double or rise to 4', limit: MAX_INSTANCES },
);
const REPLACE_DOWN = field(
  'replace down instances',
  yesOrNo,
  'Whether an instance is added for each one that is down, which a Horizontal Pod Autoscaler does not do.',
  { default: 'no' },
);

/** The fields of `autoscale` that do not depend on the metric. */
export const SCALING_RULES: readonly Field[] = [SCALE_EVERY, STABILISATION, SCALE_UP_STEP, REPLACE_DOWN];

export const AUTOSCALE = field(
  'autoscale',
  record([SCALE_MIN, SCALE_MAX, SCALE_CPU, SCALE_CONCURRENCY, ...SCALING_RULES]),
  'Scales the instances like a Horizontal Pod Autoscaler. `instances` is the number at the start, and is kept between `min` and `max`.',
  { absent: 'none', synonyms: ['autoscaling', 'hpa'], keywords: OFF },
);

const PROBE_EVERY = field('every', every, 'The interval between probes.', {
  default: '10s',
  synonyms: ['period', 'interval'],
  keywords: {},
});
const PROBE_TIMEOUT = field('timeout', period, 'The maximum time to wait for a response.', {
  default: '1s',
  limit: MAX_DURATION,
});
const FAILURE_THRESHOLD = field(
  'failure threshold',
  count,
  'The number of consecutive failures that triggers the action.',
  { default: '3' },
);
const INITIAL_DELAY = field(
  'initial delay',
  duration,
  'The time from the start of a new or restarted instance to its first probe. The initial instances count as long-running, so they have no delay.',
  {
    default: '0',
  },
);
const THROUGH = field(
  'through',
  nameList,
  'The callees that the probe reads from (a deep health check). It fails if one of them does.',
  {
    absent: 'none',
    synonyms: ['dependencies'],
    keywords: { none: ABSENT },
  },
);
const QUEUED = field(
  'queued',
  yesOrNo,
  'Whether the probe waits for a core or a thread like a request, so that it fails under overload.',
  {
    default: 'yes',
  },
);

const probeType = record(
  [PROBE_EVERY, PROBE_TIMEOUT, FAILURE_THRESHOLD, INITIAL_DELAY, THROUGH, QUEUED],
  either(yesForDefaults, valueAs(PROBE_EVERY)),
);

export const READINESS = field(
  'readiness probe',
  probeType,
  'Callers send no requests to an instance that fails it. The `health check` of a load balancer does the same work.',
  { absent: 'none', synonyms: ['readiness', 'health check'], keywords: OFF },
);
export const LIVENESS = field('liveness probe', probeType, 'An instance that fails it is killed and restarted.', {
  absent: 'none',
  synonyms: ['liveness'],
  keywords: OFF,
});

export const LIFECYCLE_FIELDS: readonly Field[] = [
  RESTART_BACKOFF,
  FIRST_RESTART,
  STARTUP_TIME,
  WARM_UP_TIME,
  DRAIN,
  GRACE_PERIOD,
  AUTOSCALE,
  READINESS,
  LIVENESS,
  ENDPOINT_DELAY,
];

export function autoscaleOptions(component: Component): AutoscaleOptions | undefined {
  const values = valueOf(component, AUTOSCALE);
  if (values === undefined) return undefined;
  return {
    min: valueOf({ values }, SCALE_MIN),
    max: valueOf({ values }, SCALE_MAX),
    every: valueOf({ values }, SCALE_EVERY),
    stabilise: valueOf({ values }, STABILISATION),
    ...defined({
      cpu: valueOf({ values }, SCALE_CPU),
      concurrency: valueOf({ values }, SCALE_CONCURRENCY),
      step: valueOf({ values }, SCALE_UP_STEP),
      replaceDown: valueOf({ values }, REPLACE_DOWN) || undefined,
    }),
  };
}

/** Returns the controller's part of a probe. */
export const probeSchedule = (values: Values | undefined): ProbeOptions | undefined =>
  values && {
    every: valueOf({ values }, PROBE_EVERY),
    timeout: valueOf({ values }, PROBE_TIMEOUT),
    failures: valueOf({ values }, FAILURE_THRESHOLD),
  };

/** Returns the names of the callees that a probe reads from. */
const probedCallees = (values: Values | undefined): readonly string[] => (values && valueOf({ values }, THROUGH)) ?? [];

/** Returns the instance's part of a probe. A probe through a sharded callee reads from every shard. */
export function probeHandling(values: Values | undefined, { calls }: Component, site: Site): ProbeHandling | undefined {
  if (values === undefined) return undefined;
  const names = probedCallees(values);
  const callees = new Set(
    calls.map(({ to }) => to).filter((to) => names.includes(componentName(site.components.get(to) as Component))),
  );
  return {
    queued: valueOf({ values }, QUEUED),
    initialDelay: valueOf({ values }, INITIAL_DELAY),
    through: [...callees].map((name) => refOf(site, name)),
  };
}

/** Returns the shortest interval at which the controller contacts each instance. */
export function controllerInterval(component: Component, poll: Micros): Micros {
  const probes = [READINESS, LIVENESS].map((probe) => probeSchedule(valueOf(component, probe))?.every);
  return Math.min(poll, ...[...probes, autoscaleOptions(component)?.every].map((one) => (one ?? poll) as Micros));
}

function probeProblems(component: Component, probe: typeof READINESS, design: Validation): readonly Inconsistency[] {
  if (design.isUnparsed(component, CALLS)) return [];
  const callees = component.calls.map(({ to }) => to).filter((to) => design.components.get(to)?.type.isCache !== true);
  const names = design.valuesOf(component, probe).flatMap(probedCallees);
  return names.flatMap((name) =>
    problemIf(
      !callees.includes(name),
      `${pathTo(component, probe)}.${THROUGH.key}`,
      `expected a callee of "${component.name}" that is not a cache${suggestName(name, callees)}`,
    ),
  );
}

export const lifecycleProblems = (component: Component, design: Validation): readonly Inconsistency[] => [
  ...[READINESS, LIVENESS].flatMap((probe) => probeProblems(component, probe, design)),
  ...autoscaleProblems(component, design),
];

export function firstScalingDecision(component: Component): readonly ScheduledEvent[] {
  const at = autoscaleOptions(component)?.every as Micros | undefined;
  return at === undefined ? [] : [{ field: AUTOSCALE, at, label: 'the first scaling decision (`every`)' }];
}

export function autoscaleProblems(component: Component, design: Validation): readonly Inconsistency[] {
  const path = pathTo(component, AUTOSCALE);
  const scaling = design.isUnparsed(component, AUTOSCALE) ? undefined : autoscaleOptions(component);
  return [
    ...problemIf(
      scaling !== undefined && scaling.max === undefined,
      path,
      '`max` is missing; expected an integer of at least 1',
    ),
    ...problemIf(
      (scaling?.max ?? Infinity) < (scaling?.min ?? 1),
      `${path}.${SCALE_MAX.key}`,
      `expected at least \`min\`, which is ${scaling?.min}`,
    ),
  ];
}

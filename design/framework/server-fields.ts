/** The fields that describe how a server queues and processes requests, and their translation to the options of the model. */
import { ms, type Micros } from '../../sim/index.ts';
import { bulkhead } from '../../models/resilience/bulkhead.ts';
import { gradientLimit } from '../../models/resilience/gradient-limit.ts';
import { loadShedder } from '../../models/resilience/load-shedder.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import { adaptiveLifo } from '../../models/server/adaptive-lifo.ts';
import { byPriority } from '../../models/server/by-priority.ts';
import { controlledDelay } from '../../models/server/controlled-delay.ts';
import type { QueueDiscipline } from '../../models/server/discipline.ts';
import { lastComeFirstServed } from '../../models/server/last-come-first-served.ts';
import { perPriority } from '../../models/server/per-priority.ts';
import type { EndpointOptions, ServerOptions } from '../../models/server/server-options.ts';
import type { Values } from '../core/design.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { either, mapped, namedRecords, record, yesForDefaults } from '../core/record-types.ts';
import { ABSENT, noLimit, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import {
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
import { CANCELLATION, DEADLINE_PROPAGATION, HEDGE, OFF } from './call-fields.ts';
import { downstreamCalls } from './calls.ts';
import type { Component, PriorityUse } from './component-type.ts';
import { prioritiesAt } from './priorities.ts';
import { defined, type Site } from './site.ts';
import { CORES, optionalServiceTimeField, SERVICE_TIME } from './standard-fields.ts';
import { ENDPOINTS, pathTo, problemIf, type Inconsistency, type Validation } from './validation.ts';

const THREADS = field(
  'threads',
  count,
  'The size of the thread pool of each instance. A request holds its thread while it waits for calls.',
  { absent: 'no limit', isCapacity: true },
);

const latencyField = (absent: string): Field<EndpointOptions['latency']> =>
  field(
    'latency',
    distribution,
    'The time that a request waits without using a core, as for I/O. It adds to `service time`, and a `slow` fault multiplies both.',
    { absent, synonyms: ['wait time', 'io time'] },
  );
const errorRateField = (absent: string): Field<number | undefined> =>
  field('error rate', percent, 'The percentage of requests that fail before they make their calls.', { absent });

const LATENCY = latencyField('none');
const ERROR_RATE = errorRateField('0%');
const REJECTION_RATE = field(
  'rejection rate',
  percent,
  'The percentage of writes that get an expected rejection, such as "sold out". They succeed without making their calls, and owe nothing.',
  { absent: 'none', synonyms: ['expected rejections'] },
);

const PARALLEL = field(
  'parallel',
  yesOrNo,
  'Whether a request makes all its calls at once and waits for the slowest (fan-out).',
  {
    default: 'no',
    synonyms: ['parallel calls'],
  },
);

const INHERITED = 'that of the server';
const ENDPOINT_TIME = optionalServiceTimeField('The CPU time of one request.', INHERITED);
const SERVER_ENDPOINTS = field(
  ENDPOINTS.name,
  namedRecords(
    record([
      ENDPOINT_TIME,
      latencyField(INHERITED),
      errorRateField(INHERITED),
      { ...REJECTION_RATE, absent: INHERITED },
    ]),
  ),
  'Endpoints that have their own cost and their own `calls`. Clients and calls select one with `endpoint`.',
  { absent: 'none', synonyms: ENDPOINTS.synonyms },
);

const MAX_QUEUE = field(
  'max queue',
  countFromZero,
  'The number of requests that can wait for a core or a thread in each instance. Further requests are rejected.',
  { absent: 'no limit', synonyms: ['queue size', 'queue limit', 'max pending requests'] },
);
const DISCIPLINE = field(
  'queue discipline',
  oneOf('fifo', 'lifo', 'adaptive lifo', 'codel', 'priority'),
  "The order of the queue. `adaptive lifo` is LIFO while more than 10 requests wait. `codel` is the variant in Facebook's “Fail at Scale”: once the queue has not emptied for 100ms, requests may wait only 5ms.",
  { default: 'fifo', synonyms: ['queue order', 'queue policy'] },
);
const QUEUE_TIMEOUT = field(
  'queue timeout',
  period,
  'The time after which a waiting request is rejected. With `codel`, it replaces the 100ms, and a twentieth of it the 5ms.',
  { absent: 'no limit', synonyms: ['max queue time'], keywords: noLimit(ABSENT) },
);
const MAX_CONCURRENCY = field(
  'max concurrency',
  either<number | 'adaptive'>(count, oneOf('adaptive')),
  "The number of requests in progress in each instance, including queued ones, above which requests are rejected. `adaptive` follows latency (Netflix's Gradient2).",
  { absent: 'no limit', synonyms: ['concurrency limit', 'max in flight'] },
);
const LOAD_SHEDDING = field(
  'load shedding',
  either<number | 'codel'>(
    count,
    mapped(yesForDefaults, () => 'codel' as const),
  ),
  'A limit on the requests in progress, of which priorities 0 to 3 may use 100%, 90%, 75% and 50%. `yes` sheds by queue delay instead, as `codel` does, and serves more important requests first.',
  { absent: 'none', keywords: OFF },
);

const UNITS: Readonly<Record<string, number>> = { k: 1, m: 2, g: 3, t: 4 };
const bytes = phrase(
  'a size such as 512Mi or 2GB',
  `(${NUMBER}) ?([kmgtKMGT])(i?)[bB]?`,
  ([amount, unit = '', binary]) => {
    let size = Number(amount);
    for (let n = UNITS[unit] ?? 0; n > 0; n--) size *= binary === '' ? 1000 : 1024;
    return size > 0 ? size : undefined;
  },
);

const MEMORY = field(
  'memory',
  bytes,
  'The memory that each instance has for requests. If they need more, it is killed (OOM) and restarted.',
  { absent: 'no limit', synonyms: ['memory limit'] },
);
export const MEMORY_PER_REQUEST = field(
  'memory per request',
  bytes,
  'The memory that a request holds while it is queued or in progress.',
  {
    absent: 'none',
    keywords: none(ABSENT),
  },
);

export const PROCESSING_FIELDS: readonly Field[] = [
  THREADS,
  SERVICE_TIME,
  LATENCY,
  ERROR_RATE,
  REJECTION_RATE,
  PARALLEL,
  SERVER_ENDPOINTS,
];
export const OVERLOAD_FIELDS: readonly Field[] = [
  MAX_QUEUE,
  DISCIPLINE,
  QUEUE_TIMEOUT,
  MAX_CONCURRENCY,
  LOAD_SHEDDING,
  MEMORY,
  MEMORY_PER_REQUEST,
];

export const endpointNames = (component: Component): readonly string[] =>
  Object.keys(valueOf(component, SERVER_ENDPOINTS) ?? {});

function disciplineOf(component: Component, site: Site): Pick<ServerOptions, 'discipline' | 'maxQueueTime'> {
  const use = site.use({ adaptiveLifo, byPriority, controlledDelay, lastComeFirstServed, perPriority });
  const name = valueOf(component, DISCIPLINE);
  const orders = { lifo: use.lastComeFirstServed, 'adaptive lifo': use.adaptiveLifo, priority: use.byPriority };
  const order = name === 'fifo' || name === 'codel' ? undefined : (orders[name]() as QueueDiscipline);
  const timeout = valueOf(component, QUEUE_TIMEOUT);
  if (name !== 'codel' && valueOf(component, LOAD_SHEDDING) !== 'codel')
    return defined({ discipline: order, maxQueueTime: timeout });
  const interval: Micros = Math.max(20, timeout ?? ms(100));
  const codel = use.controlledDelay({ interval, target: Math.round(interval / 20), ...defined({ order }) });
  const hasClasses = priorityUseOf(component) === 'orders' && prioritiesAt(component, site.components).size > 1;
  return { discipline: (hasClasses ? use.perPriority(codel) : codel) as QueueDiscipline };
}

export function sheddingWarnings(component: Component, { components }: Validation): readonly Inconsistency[] {
  const isMixed = priorityUseOf(component) === 'limits' && valueOf(component, DISCIPLINE) === 'codel';
  if (!isMixed || prioritiesAt(component, components).size < 2) return [];
  const message =
    '`codel` drops requests of all priorities alike; use `load shedding: yes` to protect the important ones';
  return [{ path: pathTo(component, LOAD_SHEDDING), message, isWarning: true, isHarmless: true }];
}

export function priorityUseOf(component: Component): PriorityUse | undefined {
  const shedding = valueOf(component, LOAD_SHEDDING);
  if (typeof shedding === 'number') return 'limits';
  return shedding === 'codel' || valueOf(component, DISCIPLINE) === 'priority' ? 'orders' : undefined;
}

function admissionOf(component: Component, site: Site): readonly Policy[] {
  const use = site.use({ bulkhead, gradientLimit, loadShedder });
  const limit = valueOf(component, LOAD_SHEDDING);
  return [
    ...(typeof limit === 'number' ? [use.loadShedder({ limit })] : []),
    ...(valueOf(component, MAX_CONCURRENCY) === 'adaptive'
      ? [use.bulkhead({ name: 'concurrency limit', limit: use.gradientLimit() })]
      : []),
  ] as readonly Policy[];
}

const endpointOptions = (values: Values): EndpointOptions =>
  defined({
    serviceTime: valueOf({ values }, ENDPOINT_TIME),
    latency: valueOf({ values }, LATENCY),
    errorRate: valueOf({ values }, ERROR_RATE),
    declineRate: valueOf({ values }, REJECTION_RATE),
  });

/** Returns whether a call with one of these options leads to the component, directly or through others. */
function isBehind(options: readonly Field<boolean>[], { name }: Component, { components }: Site): boolean {
  const calls = [...components.values()].flatMap((one) => one.calls);
  const reached = new Set(calls.filter((call) => options.some((one) => valueOf(call, one))).map(({ to }) => to));
  for (const one of reached) for (const { to } of components.get(one)?.calls ?? []) reached.add(to);
  return reached.has(name);
}

const losesHedges = ({ name }: Component, { components }: Site): boolean =>
  [...components.values()].some(({ calls }) =>
    calls.some((call) => call.to === name && isSet(call, HEDGE) && valueOf(call, CANCELLATION)),
  );

function requestsInMemory(component: Component): number | undefined {
  const memory = valueOf(component, MEMORY);
  const each = valueOf(component, MEMORY_PER_REQUEST);
  return memory === undefined || each === undefined
    ? undefined
    : Math.min(Math.floor(memory / each), Number.MAX_SAFE_INTEGER);
}

/** Returns the options of the `server` model. `admission` policies are applied before those of the fields. */
export function serverOptions(component: Component, site: Site, admission: readonly Policy[] = []): ServerOptions {
  const policies = [...admission, ...admissionOf(component, site)];
  const limit = valueOf(component, MAX_CONCURRENCY);
  const endpoints = Object.entries(valueOf(component, SERVER_ENDPOINTS) ?? {});
  const ifTrue = (flag: boolean): true | undefined => flag || undefined;
  return {
    servers: valueOf(component, CORES),
    serviceTime: valueOf(component, SERVICE_TIME),
    calls: downstreamCalls(component.calls, site),
    ...disciplineOf(component, site),
    ...defined({
      threads: valueOf(component, THREADS),
      latency: valueOf(component, LATENCY),
      errorRate: valueOf(component, ERROR_RATE),
      declineRate: valueOf(component, REJECTION_RATE),
      parallel: ifTrue(valueOf(component, PARALLEL)),
      endpoints:
        endpoints.length === 0
          ? undefined
          : Object.fromEntries(endpoints.map(([name, one]) => [name, endpointOptions(one)])),
      queue: valueOf(component, MAX_QUEUE),
      maxInFlight: limit === 'adaptive' ? undefined : limit,
      maxInMemory: requestsInMemory(component),
      dropsLateRequests: ifTrue(isBehind([DEADLINE_PROPAGATION, CANCELLATION], component, site)),
      abortsAtDeadline: ifTrue(isBehind([CANCELLATION], component, site)),
      cancellable: ifTrue(losesHedges(component, site)),
      admission: policies.length === 0 ? undefined : policies,
    }),
  };
}

export function memoryProblems(component: Component, design: Validation): readonly Inconsistency[] {
  const path = pathTo(component, MEMORY_PER_REQUEST);
  const hasLimit = design.valuesOf(component, MEMORY).length > 0 || design.isUnparsed(component, MEMORY);
  return [
    ...problemIf(
      isSet(component, MEMORY_PER_REQUEST) && !hasLimit,
      path,
      'the instance has no memory limit; set `memory`',
    ),
    ...problemIf(
      requestsInMemory(component) === 0,
      path,
      'not even one request fits; expected at most the value of `memory`',
    ),
  ];
}

export const SESSIONS = field(
  'sessions',
  oneOf('shared', term('in memory', { synonyms: ['sticky'] })),
  'Where user sessions are kept. With `in memory`, a load balancer uses sticky sessions, and users are logged out when their instance fails.',
  { default: 'shared' },
);

export const hasLocalSessions = (component: Component): boolean => valueOf(component, SESSIONS) === 'in memory';

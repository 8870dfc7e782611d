/** The `workers` component. */
import { ms, type Micros } from '../../sim/index.ts';
import type { LockProtocol } from '../../models/lease/lock-server.ts';
import { inboxWorker } from '../../models/outbox/inbox-worker.ts';
import { deployableWorker } from '../../models/queue/deployable-worker.ts';
import type { JobOptions } from '../../models/queue/job-work.ts';
import { queueWorker } from '../../models/queue/queue-worker.ts';
import { inboxEffects } from '../observation/state-readers.ts';
import type { CallDesign } from '../core/design.ts';
import { field, givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { LIMITS, MAX_DURATION } from '../core/limits.ts';
import { either } from '../core/record-types.ts';
import { ABSENT, FOREVER, never, noLimit, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { anyText, distribution, duration, every, percent, yesOrNo } from '../core/value-types.ts';
import { CALL_FOR, CALL_TIMEOUT, downstreamCalls, onlyCall } from '../framework/calls.ts';
import { concurrencyField, CORES, cpuOf, INSTANCES, serviceTimeField } from '../framework/standard-fields.ts';
import { IN_LEDGER, type Located } from '../framework/component-checks.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { effectHolding } from '../framework/holdings.ts';
import { firstScalingDecision, GRACE_PERIOD as SERVER_GRACE_PERIOD } from '../framework/lifecycle-fields.ts';
import { CALL_READ_FROM } from '../framework/replication.ts';
import { isStandby } from '../framework/resolved-calls.ts';
import {
  asNode,
  calleeName,
  defined,
  refOf,
  refOrRefs,
  refsOf,
  WARM_UP,
  type AnyNodeOptions,
  type Site,
} from '../framework/site.ts';
import {
  harmless,
  noEffectIf,
  pathTo,
  problemIf,
  type Inconsistency,
  type Validation,
} from '../framework/validation.ts';
import {
  isScaled,
  scaleWorkers,
  SCALING_FIELDS,
  scalingProblems,
  scalingUsage,
  STARTUP_TIME,
  withScaling,
  withSpareWorkers,
  workerController,
} from '../framework/worker-scaling.ts';
import type { Holding } from '../ledger/account.ts';
import {
  FIRST_VERSION,
  releasedVersion,
  releaseOf,
  releaseProblems,
  releaseStartupTime,
  surgeProblems,
} from './release.ts';
import { VISIBILITY_TIMEOUT } from './queue.ts';
import { singleShardProblems } from './sql-database.ts';

export const CONCURRENCY = concurrencyField('The number of jobs that each instance processes at the same time.', 1);
export const SOURCE_QUEUE = field(
  'queue',
  anyText,
  'The queue to consume. Without one, the workers create their own jobs.',
  {
    absent: 'none',
    key: 'takes from',
    synonyms: ['source', 'consumes'],
    refersTo: 'queue',
  },
);
export const INBOX = field(
  'inbox',
  yesOrNo,
  'If set, each job records its effect in the SQL database that the workers call. `yes` deduplicates redelivered messages, and `no` does not.',
  { absent: 'none', keywords: { none: ABSENT } },
);
const LOCK = field(
  'lock',
  anyText,
  'The resource that each job locks, reads and writes. It requires calls to a lock service and a kv store.',
  {
    absent: 'none',
    key: 'locks',
    keywords: { none: ABSENT },
  },
);
const JOB_TIME = serviceTimeField('The CPU time of one job.');
const LATENCY = field(
  'latency',
  distribution,
  'The time for which each job waits without using a core, as for an external API. A `slow` fault multiplies it.',
  {
    absent: 'none',
  },
);
const ERROR_RATE = field(
  'error rate',
  percent,
  "The percentage of attempts that fail before they make their calls. The message is delivered again after the queue's `visibility timeout`.",
  { absent: 'none' },
);
const POISON = field(
  'poison messages',
  percent,
  "The percentage of messages that fail on every attempt, until the queue's `max attempts` dead-letters them.",
  { absent: 'none', synonyms: ['poison'] },
);

const EXTEND_VISIBILITY = field(
  'extend visibility',
  either<Micros | boolean>(every, yesOrNo),
  "The interval at which a job restarts the queue's `visibility timeout`, so that a long job is not delivered again. `yes` is a third of that timeout.",
  { default: 'no', synonyms: ['heartbeat'], keywords: { ...none(false), ...never(false) } },
);

function extensionIntervalOf(workers: Component, { components }: Site): Micros | undefined {
  const given = valueOf(workers, EXTEND_VISIBILITY);
  const queue = components.get(valueOf(workers, SOURCE_QUEUE) ?? '');
  if (given === false || queue === undefined) return undefined;
  return given === true ? Math.ceil(valueOf(queue, VISIBILITY_TIMEOUT) / 3) : given;
}

const GRACE_PERIOD = field(
  SERVER_GRACE_PERIOD.name,
  duration,
  "The time for which jobs can continue when their instance is scaled in or replaced. The others are interrupted, and delivered again after the queue's `visibility timeout`.",
  {
    default: '30s',
    source: 'Kubernetes: terminationGracePeriodSeconds',
    synonyms: ['termination grace period'],
    keywords: { ...noLimit(FOREVER), ...none(0) },
    limit: MAX_DURATION,
  },
);

/** Whether an instance can be stopped on purpose. Only then does a grace period matter; a fault gives none. */
const isEverStopped = (workers: Component, all: Iterable<Component>): boolean =>
  isScaled(workers) || releaseOf(workers, all) !== undefined;

const unusedLifecycle = (one: Field, workers: Component, design: Validation): readonly Inconsistency[] =>
  noEffectIf(
    isSet(workers, one) && !isEverStopped(workers, design.components.values()),
    pathTo(workers, one),
    'no instance is started or stopped; set `autoscale`, or add a `scale` action or a release',
  );

function jobOptions(component: Component, site: Site): JobOptions {
  const release = releaseOf(component, site.components.values());
  const { startUp: _startUp, ...version } = release === undefined ? {} : releasedVersion(release);
  const grace = isEverStopped(component, site.components.values()) ? valueOf(component, GRACE_PERIOD) : FOREVER;
  return defined({
    grace: grace === FOREVER ? undefined : grace,
    extendEvery: extensionIntervalOf(component, site),
    versions: release && { [release.name]: version },
    latency: valueOf(component, LATENCY),
    errorRate: valueOf(component, ERROR_RATE),
    poison: valueOf(component, POISON),
  });
}

function withRelease(node: AnyNodeOptions, workers: Component, site: Site): AnyNodeOptions {
  const release = releaseOf(workers, site.components.values());
  if (release === undefined) return node;
  const actor = site.use({ deployableWorker }).deployableWorker({
    worker: node.actor as never,
    version: FIRST_VERSION,
    ...defined({ startUp: releaseStartupTime(release) ?? givenValue(workers, STARTUP_TIME) }),
  });
  return { ...node, actor: actor as never };
}

/** Returns whether jobs read through a call. With `read from`, they do so in addition to their write. */
export const readsThrough = (call: CallDesign): boolean =>
  valueOf(call, CALL_FOR) === undefined ? isSet(call, CALL_READ_FROM) : valueOf(call, CALL_FOR) === 'reads';

/** Returns the calls of jobs that read, of which the others only write. */
const withWritesMarked = (calls: readonly CallDesign[]): readonly CallDesign[] =>
  calls.map((call) =>
    readsThrough(call) || isStandby(call) ? call : { ...call, values: { ...call.values, [CALL_FOR.key]: 'writes' } },
  );

const takesLock = (component: Component): boolean => isSet(component, LOCK);

function holding(subject: Located): Holding | undefined {
  const { component, use } = subject;
  if (!isSet(component, INBOX)) return undefined;
  const database = refsOf(subject, calleeName(subject, component, 'sql database'));
  const effects = use({ inboxEffects }).inboxEffects(database, component.name);
  return { ...effectHolding(subject, () => effects), keepers: database };
}

export const WORKERS: ComponentType = {
  ...term('workers', { synonyms: ['worker'] }),
  description:
    'Background workers that take jobs from a queue and make their calls for each job. A call is a write, unless it has `for: reads`. Such a call reads the key of the message when the job starts, and so does one with `read from`, which also writes.',
  fields: [
    INSTANCES,
    CONCURRENCY,
    SOURCE_QUEUE,
    INBOX,
    LOCK,
    JOB_TIME,
    LATENCY,
    ERROR_RATE,
    POISON,
    EXTEND_VISIBILITY,
    CORES,
    ...SCALING_FIELDS,
    GRACE_PERIOD,
  ],
  calls: { routesToShards: true },
  notCallable: 'call the queue that the workers consume',
  runsJobs: true,
  consumes: SOURCE_QUEUE,
  // Workers with an inbox store their effects under their own keys, so the original write goes no further.
  forward: (component, _routes, usual) => (isSet(component, INBOX) ? [] : usual),
  holding,
  checks: { effects: { ...IN_LEDGER, requires: INBOX } },
  isScopeOf: ['latency', 'recovery'],
  usage: (component, design) => [
    ...scalingUsage(component, design),
    {
      quantity: 'concurrent jobs (instances × concurrency)',
      limit: LIMITS.jobs,
      path: pathTo(component, CONCURRENCY),
      amount: valueOf(component, INSTANCES) * valueOf(component, CONCURRENCY),
    },
  ],
  validate: (component, design) => [
    ...validate(component, design),
    ...scalingProblems(component, design),
    ...releaseProblems(component, [], design),
    ...surgeProblems(component, design),
    ...noEffectIf(
      valueOf(component, EXTEND_VISIBILITY) !== false && !isSet(component, SOURCE_QUEUE),
      pathTo(component, EXTEND_VISIBILITY),
      'workers without a queue get no messages; set `queue`',
    ),
    ...unusedLifecycle(STARTUP_TIME, component, design),
    ...harmless(unusedLifecycle(GRACE_PERIOD, component, design)),
  ],
  actions: [scaleWorkers],
  derive: withSpareWorkers,
  companions: { controller: workerController },
  schedule: firstScalingDecision,
  build(component, site, index) {
    const node = isSet(component, INBOX) ? buildWithInbox(component, site) : buildPlain(component, site);
    return withRelease(withScaling(node, component, site, index), component, site);
  },
};

/** A `lock` and an `inbox` each need callees of certain types, and an inbox allows no other call. */
function validate(component: Component, design: Validation): readonly Inconsistency[] {
  const needs = (cause: Field, type: string, purpose: string): readonly Inconsistency[] =>
    design.valuesOf(component, cause).length === 0 ? [] : design.missingCallee(component, type, purpose, cause);
  const missing = [
    ...needs(LOCK, 'lock service', 'which grants the lock'),
    ...needs(LOCK, 'kv store', 'which holds the locked resource'),
    ...needs(INBOX, 'sql database', 'which holds the inbox and the effects'),
    ...problemIf(
      isSet(component, POISON) && !isSet(component, SOURCE_QUEUE) && !design.isUnparsed(component, SOURCE_QUEUE),
      pathTo(component, POISON),
      'workers without a queue get no messages; set `queue`, or use `error rate`',
    ),
  ];
  if (missing.length > 0 || !isSet(component, INBOX) || !design.knowsCalleesOf(component)) return missing;
  const path = pathTo(component, INBOX);
  if (!isSet(component, SOURCE_QUEUE) && !design.isUnparsed(component, SOURCE_QUEUE))
    return [{ path, message: 'workers with an inbox need messages; set `queue`' }];
  const sharded = singleShardProblems(component, INBOX, onlyCall(component).to, design);
  if (sharded.length > 0) return sharded;
  return problemIf(
    component.calls.length > 1 || takesLock(component),
    path,
    'workers with an inbox can call only their database; remove the other calls and `lock`',
  );
}

/** With a `queue`, a worker runs its messages. Without one, it starts its own jobs until shortly before the run ends. */
function buildPlain(component: Component, site: Site): AnyNodeOptions {
  const queue = valueOf(component, SOURCE_QUEUE);
  const resource = valueOf(component, LOCK);
  const lockCalls = component.calls.filter(({ to }) => site.components.get(to)?.type.name === 'lock service');
  const otherCalls = component.calls.filter((call) => !lockCalls.includes(call));
  const [lockCall] = lockCalls;
  const lock =
    resource === undefined || lockCall === undefined
      ? undefined
      : {
          service: refsOf<LockProtocol>(site, lockCall.to),
          resource,
          timeout: valueOf(lockCall, CALL_TIMEOUT),
        };
  const reads = lock === undefined && otherCalls.some(readsThrough);
  return asNode({
    ...cpuOf(component),
    actor: site.use({ queueWorker }).queueWorker({
      ...(queue === undefined ? { until: site.duration - ms(500) } : { queue: refOf(site, queue) }),
      ...defined({ lock }),
      from: WARM_UP,
      serviceTime: valueOf(component, JOB_TIME),
      concurrency: valueOf(component, CONCURRENCY),
      ...jobOptions(component, site),
      ...(reads && { reads }),
      calls: downstreamCalls(reads ? withWritesMarked(otherCalls) : otherCalls, site),
    }),
  });
}

function buildWithInbox(component: Component, site: Site): AnyNodeOptions {
  const call = onlyCall(component);
  return asNode({
    ...cpuOf(component),
    actor: site.use({ inboxWorker }).inboxWorker({
      queue: refOf(site, valueOf(component, SOURCE_QUEUE) as string),
      store: refOrRefs(site, call.to),
      inbox: valueOf(component, INBOX) === true,
      effect: component.name,
      group: component.name,
      record: true,
      serviceTime: valueOf(component, JOB_TIME),
      concurrency: valueOf(component, CONCURRENCY),
      ...jobOptions(component, site),
      timeout: valueOf(call, CALL_TIMEOUT),
    }),
  });
}

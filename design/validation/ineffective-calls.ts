/** Warns about calls that are never made, and about call options that the caller or the callee does not use. */
import * as types from '../components/index.ts';
import { INBOX, readsThrough, SOURCE_QUEUE } from '../components/workers.ts';
import type { CallDesign } from '../core/design.ts';
import { givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import {
  ASYNC,
  BULKHEAD,
  CALL_AS,
  CALL_ENDPOINT,
  CALL_PARALLEL,
  CANCELLATION,
  CIRCUIT_BREAKER,
  DEADLINE_PROPAGATION,
  EXPECTED,
  FALLBACK,
  HEDGE,
  HOLDING,
  POOL,
  POOL_TIMEOUT,
  RETRY_BUDGET,
  ROUTING,
  SHARE,
  TIMES,
  UPDATE,
} from '../framework/call-fields.ts';
import {
  BACKOFF,
  CALL_CACHE,
  CALL_FOR,
  CALL_OPTIONS,
  CALL_TIMEOUT,
  CONNECTIONS,
  OPTIONAL,
  protectionOf,
  RETRIES,
} from '../framework/calls.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { CALL_READ_FROM } from '../framework/replication.ts';
import { fallbackCallee, isStandby, resolvedCalls } from '../framework/resolved-calls.ts';
import { INSTANCES, instancesOf } from '../framework/standard-fields.ts';
import { callKey, harmless, noEffectIf, pathToCall, type Inconsistency } from '../framework/validation.ts';
import { isBuiltIn } from '../language/component-types.ts';
import { connectionLimitOf, hasOneBackend, ONE_BACKEND, settingOf, takesLock } from './ineffective-fields.ts';
import { CACHE_TIMEOUT } from '../framework/cache-calls.ts';
import { withCacheAside } from '../framework/listed-caches.ts';

type Components = ReadonlyMap<string, Component>;

/** A call that a component makes, with the defaults that it inherits. */
interface Use {
  readonly call: CallDesign;
  readonly caller: Component;
  readonly callee: Component;
  /** All calls that the caller makes. */
  readonly calls: readonly CallDesign[];
  readonly all: Components;
}

interface Rule {
  readonly options: readonly Field[];
  readonly when: (use: Use, option: Field) => boolean;
  /** The reason and a suggestion. */
  readonly because: string;
  readonly isHarmless?: true;
}

const isBalancer = ({ caller }: Use): boolean => caller.type === types.LOAD_BALANCER;
const isLimiter = ({ caller }: Use): boolean => caller.type === types.RATE_LIMITER;
const isWorkers = ({ caller }: Use): boolean => caller.type === types.WORKERS;
/** A fallback is called for whatever has failed. */
const jobsRead = (caller: Component, call: CallDesign): boolean =>
  takesLock(caller) || (isStandby(call) ? caller.calls.some(readsThrough) : readsThrough(call));
const onlyWrites = (caller: Component, call: CallDesign): boolean =>
  !isSet(call, CALL_AS) &&
  ([types.EVENT_HANDLER.key, types.LOG_PROCESSOR.key].includes(caller.type.key) ||
    (caller.type === types.WORKERS && !jobsRead(caller, call)));
/** A transaction reads from the primary, whatever the call's options say. */
const readsBeforeWriting = ({ call, callee }: Use): boolean =>
  ['unprotected', 'version'].includes(protectionOf(call, callee) ?? '');
const sendsNoReads = (use: Use): boolean => passesNoReads(use) && !readsBeforeWriting(use);
const passesNoReads = ({ call, caller }: Use): boolean =>
  onlyWrites(caller, call) ||
  (valueOf(call, CALL_FOR) === 'writes' && !isSet(call, CALL_AS) && caller.type !== types.CLIENTS && !isStandby(call));

/** Returns the components that a request to the callee reaches, along those that `pass` it on. */
function reachedFrom({ callee, all }: Use, pass: (one: Component) => boolean): readonly Component[] {
  const reached = new Set([callee]);
  for (const one of reached)
    if (pass(one)) for (const { to } of resolvedCalls(one, all)) reached.add(all.get(to) ?? one);
  return [...reached];
}

const reaches = (use: Use, fits: (one: Component) => boolean, pass: (one: Component) => boolean): boolean =>
  reachedFrom(use, pass).some((one) => !isBuiltIn(one.is) || fits(one));

const deadlineReaches = (use: Use, ...targets: readonly ComponentType[]): boolean =>
  reaches(
    use,
    ({ type }) => targets.includes(type),
    ({ type }) => [types.LOAD_BALANCER, types.RATE_LIMITER, types.DNS, types.CDN].includes(type),
  );

/** Returns whether the bulkheads of all calls that use the pool admit no more attempts than it has connections. */
function poolNeverFills({ call: { to }, calls }: Use): boolean {
  const sizes = calls.flatMap((one) => (one.to === to ? (valueOf(one, POOL) ?? []) : []));
  if (sizes.length === 0 || calls.some((one) => valueOf(one, HOLDING) === to)) return false;
  const attempts = calls
    .filter((one) => one.to === to)
    .reduce((sum, one) => sum + (valueOf(one, BULKHEAD) ?? Infinity) * (isSet(one, HEDGE) ? 2 : 1), 0);
  return attempts <= Math.min(...sizes);
}

/** A CDN shares one fetch among the reads of a key, so the fetch has the deadline of none of them. */
function losesDeadline(use: Use, option: Field): boolean {
  if ((option !== DEADLINE_PROPAGATION && option !== CANCELLATION) || valueOf(use.call, option) !== true) return false;
  const clients = [...use.all.values()].filter(({ type }) => type === types.CLIENTS);
  const senders = use.caller.type === types.CLIENTS ? [use.caller] : clients;
  if (sendsNoReads(use) || senders.every((one) => settingOf(one, 'reads') === 0)) return false;
  const passing = [types.SERVER, types.LOAD_BALANCER, types.RATE_LIMITER, types.DNS];
  return reachedFrom(use, ({ type }) => passing.includes(type)).some(({ type }) => type === types.CDN);
}
const LOST_DEADLINE =
  'reads lose their deadline at a CDN, which fetches with its own `timeout`; set it on the calls of the origin too';

/** Returns whether one connection for each instance of the caller may help to exhaust those of the callee. */
function competesForConnections({ caller, callee, all }: Use): boolean {
  const limit = connectionLimitOf(callee);
  if (limit === Infinity) return false;
  const callers = [...all.values()].filter(({ calls }) => calls.some(({ to }) => to === callee.name));
  return callers.length > 1 || instancesOf(caller) >= limit || settingOf(caller, 'autoscale') !== undefined;
}

/** A consumer with one thread waits for each call, unless the options of its calls make them overlap. */
function lacksConcurrency(use: Use, option: Field): boolean {
  const { call, caller, calls } = use;
  if (!FOR_OVERLAPPING_CALLS.includes(option) || valueOf(call, option) === option.fallback) return false;
  // A pool also keeps its idle connection open, which counts towards the callee's limit.
  if (option === POOL && competesForConnections(use)) return false;
  const isProcessor = caller.type.key === types.LOG_PROCESSOR.key;
  if (!isProcessor && caller.type !== types.WORKERS) return false;
  const threads = settingOf(caller, 'concurrency') ?? (isProcessor ? settingOf(caller, 'cores') : undefined) ?? 1;
  const overlaps = (one: CallDesign): boolean =>
    valueOf(one, ASYNC) || valueOf(one, CALL_PARALLEL) || isSet(one, HEDGE) || isSet(one, HOLDING);
  return threads === 1 && !calls.some(overlaps);
}
const FOR_OVERLAPPING_CALLS: readonly Field[] = [CONNECTIONS, POOL, POOL_TIMEOUT, BULKHEAD];
const ONE_THREAD =
  'is for calls that overlap, but each instance makes one at a time; raise `concurrency`, or remove it';

/** Returns the warning for an option that is used, but cannot do all that it is for. */
function limitationOf(uses: readonly Use[], option: Field): string | undefined {
  if (uses.some((use) => losesDeadline(use, option))) return LOST_DEADLINE;
  return uses.every((use) => lacksConcurrency(use, option)) ? ONE_THREAD : undefined;
}

/** Returns a call as it is made, with the options of a cache that is listed before it. */
const withListedCache = ({ call, caller, calls, all }: Use): CallDesign =>
  withCacheAside(caller, calls, all).find((one) => callKey(one) === callKey(call) && one.endpoint === call.endpoint) ??
  call;

const ALL_BUT_TIMEOUT = CALL_OPTIONS.filter((one) => one !== CALL_TIMEOUT && one !== CONNECTIONS);

/** Options that another setting replaces, whatever their value. */
const OVERRIDDEN: readonly Rule[] = [
  {
    options: [CALL_TIMEOUT, RETRIES],
    when: (use, { name, key }) =>
      isBalancer(use) && ![undefined, use.call.values[key]].includes(settingOf(use.caller, name)),
    because: 'the load balancer sets this field itself; remove one of the two',
  },
  {
    options: [CALL_TIMEOUT, RETRIES],
    when: (use, { key }) =>
      isBalancer(use) && use.calls.some(({ values }) => Number(values[key]) > Number(use.call.values[key])),
    because: 'a load balancer uses the largest value of its calls for all backends; set it on the load balancer',
  },
  {
    options: [CACHE_TIMEOUT],
    when: (use) => valueOf(withListedCache(use), CACHE_TIMEOUT) !== valueOf(use.call, CACHE_TIMEOUT),
    because: 'the cache that is listed before this call has its own `timeout`; remove one of the two',
  },
  {
    options: [POOL_TIMEOUT],
    when: ({ call, calls }) =>
      valueOf(call, POOL_TIMEOUT) !==
      valueOf(calls.find((one) => one.to === call.to && isSet(one, POOL_TIMEOUT)) ?? call, POOL_TIMEOUT),
    because: 'all calls to one callee share a pool, whose timeout an earlier call sets; set it only once',
  },
  {
    options: [CALL_PARALLEL],
    when: ({ call, caller }) => !valueOf(call, CALL_PARALLEL) && settingOf(caller, 'parallel') === true,
    because: 'the server makes all its calls at once; move its `parallel` to the calls that overlap',
  },
  {
    options: [DEADLINE_PROPAGATION],
    when: ({ call }) => !valueOf(call, DEADLINE_PROPAGATION) && valueOf(call, CANCELLATION),
    because: '`cancellation` sends the deadline; remove one of the two',
  },
  {
    options: [OPTIONAL],
    when: ({ call }) => !valueOf(call, OPTIONAL) && valueOf(call, ASYNC) && !isStandby(call),
    because: 'a request does not wait for an `async` call; remove one of the two',
  },
  {
    options: [OPTIONAL],
    when: ({ call, all }) =>
      !valueOf(call, OPTIONAL) &&
      fallbackCallee(call, all) === undefined &&
      (valueOf(call, FALLBACK) ?? 'stale') !== 'stale',
    because: '`fallback: empty` makes the call optional; remove one of the two',
  },
];

/** Options that are not used. With its default value, such an option describes what happens anyway. */
const REJECTS = { 'sold out': types.WAREHOUSE, 'rate limited': types.RATE_LIMITER, 'queue full': types.QUEUE };

function canConflict(use: Use): boolean {
  const calls = [use.call, ...reachedFrom(use, () => true).flatMap((one) => one.calls)];
  return calls.some(
    (call) => (protectionOf(call, use.all.get(call.to) ?? use.callee) ?? 'unprotected') !== 'unprotected',
  );
}

const NEVER_RETRIED = 'the call is never retried; set `retries` to at least 1';

const UNUSED: readonly Rule[] = [
  {
    options: [UPDATE],
    when: ({ call }) => isSet(call, CALL_AS) || (valueOf(call, CALL_FOR) === 'reads' && !isStandby(call)),
    because: 'this call sends no writes; remove `as` and `for`',
  },
  {
    options: [EXPECTED],
    when: (use) => valueOf(use.call, EXPECTED) === 'conflict' && !canConflict(use),
    isHarmless: true,
    because: 'no write behind this call is conditional; set `update: version`',
  },
  {
    options: [EXPECTED],
    when: (use) =>
      valueOf(use.call, EXPECTED) !== 'conflict' &&
      !reaches(
        use,
        ({ type }) => type === REJECTS[valueOf(use.call, EXPECTED) as 'sold out'],
        () => true,
      ),
    isHarmless: true,
    because: 'nothing behind this call gives that rejection; for a server, set its `rejection rate` instead',
  },
  {
    options: [CALL_AS],
    when: ({ call }) => valueOf(call, CALL_FOR) === 'reads',
    isHarmless: true,
    because: 'the call is made only for reads; remove `for`',
  },
  {
    options: [OPTIONAL, CALL_FOR],
    when: ({ caller }) => caller.type === types.CLIENTS,
    because: 'this call is the request itself; set it on a call of a server, or use `reads` to choose the requests',
  },
  {
    options: [CIRCUIT_BREAKER],
    when: isBalancer,
    because: 'a load balancer has no circuit breaker; use its `outlier detection`',
  },
  { options: [RETRIES], when: (use) => isBalancer(use) && hasOneBackend(use.caller, use.all), because: ONE_BACKEND },
  {
    options: [BACKOFF],
    when: isBalancer,
    because: 'a load balancer tries the next backend immediately; set it on the call to the load balancer',
  },
  {
    options: [OPTIONAL, CALL_FOR, CALL_CACHE],
    when: (use) => isBalancer(use) || isLimiter(use),
    because: 'this component only forwards requests; set it on a call of a server',
  },
  {
    options: [RETRIES, BACKOFF, CIRCUIT_BREAKER],
    when: isLimiter,
    because: 'a rate limiter forwards each request once; set it on the call to the rate limiter',
  },
  {
    options: ALL_BUT_TIMEOUT,
    when: (use) => isWorkers(use) && isSet(use.caller, INBOX),
    because:
      "each job with an inbox is one transaction, which uses only `timeout` and `connections`; use `concurrency` and the queue's `max attempts`",
  },
  {
    options: ALL_BUT_TIMEOUT,
    when: (use) => isWorkers(use) && use.callee.type === types.LOCK_SERVICE,
    because: 'taking a lock uses only `timeout` and `connections`; remove it',
  },
  {
    options: [CALL_FOR, SHARE, TIMES, CALL_PARALLEL, ASYNC],
    when: ({ call }) => isStandby(call),
    because: 'a fallback is called once for each failed call; set it on the call that has the `fallback`',
  },
  {
    options: [BACKOFF, RETRY_BUDGET],
    when: ({ call }) => givenValue(call, RETRIES) === 0,
    isHarmless: true,
    because: NEVER_RETRIED,
  },
  {
    options: [BACKOFF, RETRY_BUDGET],
    // A webhook sender retries by default.
    when: ({ call, caller }) => caller.type !== types.WEBHOOK_SENDER && valueOf(call, RETRIES) === 0,
    because: NEVER_RETRIED,
  },
  {
    options: [CALL_PARALLEL],
    when: ({ call, calls }) =>
      valueOf(call, TIMES) === 1 && calls.find((one) => one.endpoint === call.endpoint && !isStandby(one)) === call,
    isHarmless: true,
    because: 'no call precedes this one in its list; set it on the calls that start together with it',
  },
  {
    options: [POOL_TIMEOUT],
    when: poolNeverFills,
    isHarmless: true,
    because: 'the `bulkhead` rejects calls before any has to wait for the `pool`; raise `bulkhead`, or lower `pool`',
  },
  { options: [CALL_READ_FROM], when: sendsNoReads, isHarmless: true, because: 'this call sends no reads; remove it' },
  {
    options: [FALLBACK],
    when: (use) =>
      valueOf(use.call, FALLBACK) === 'stale' && fallbackCallee(use.call, use.all) === undefined && sendsNoReads(use),
    because: '`stale` answers only reads, and this call sends none; use `empty` or name a component',
  },
  {
    options: [CACHE_TIMEOUT],
    when: (use) => !isSet(withListedCache(use), CALL_CACHE),
    because: 'this call has no cache; set `cache`, or use `timeout`',
  },
  {
    options: [CALL_CACHE, CACHE_TIMEOUT],
    when: (use) => isWorkers(use) && !isSet(use.caller, SOURCE_QUEUE) && !takesLock(use.caller),
    because: 'jobs that the workers create themselves have no key; set `queue`',
  },
  {
    options: [ROUTING],
    when: ({ callee }) => !callee.type.fields.some(({ key }) => key === INSTANCES.key),
    isHarmless: true,
    because: 'the callee has only one node; remove it',
  },
  {
    options: [DEADLINE_PROPAGATION, CANCELLATION],
    when: (use) => !deadlineReaches(use, types.SERVER, types.KV_STORE, types.SQL_DATABASE),
    because:
      'the callee neither respects deadlines nor passes them to a server or a store; set it on the calls to those',
  },
  {
    options: [CANCELLATION],
    when: (use) => valueOf(use.call, DEADLINE_PROPAGATION) && !deadlineReaches(use, types.SERVER),
    isHarmless: true,
    because:
      'a store finishes the work that it has started, and `deadline propagation` already drops the rest; remove it',
  },
  {
    options: [CALL_ENDPOINT],
    when: (use) =>
      !reaches(
        use,
        (one) =>
          one.type === types.QUEUE ||
          one.type.endpoints?.(one).includes(valueOf(use.call, CALL_ENDPOINT) ?? '') === true,
        ({ type }) => type.buffers !== true,
      ),
    because: 'the component that has this endpoint gets a new request, which names none; remove it',
  },
];

function ruleAgainst(use: Use, option: Field): Rule | undefined {
  const rules = valueOf(use.call, option) === option.fallback ? OVERRIDDEN : [...OVERRIDDEN, ...UNUSED];
  return rules.find(({ options, when }) => options.includes(option) && when(use, option));
}

function reasonToSkip(caller: Component, call: CallDesign, all: Components): string | undefined {
  const type = all.get(call.to)?.type;
  const isLock = caller.type === types.WORKERS && type === types.LOCK_SERVICE;
  if (isLock && !takesLock(caller)) return 'the workers take no lock; set `lock`';
  if (
    caller.type === types.OUTBOX_SERVICE &&
    type === types.QUEUE &&
    (settingOf(caller, 'publish') ?? 'by outbox') === 'by outbox'
  )
    return 'the outbox relay publishes the events; remove the call, or set `publish`';
  const isSecond =
    (isLock || caller.type.calls?.only !== undefined) &&
    caller.calls.find(({ to }) => all.get(to)?.type === type) !== call;
  return isSecond ? `"${caller.name}" uses only its first ${type?.name}; remove one of the calls` : undefined;
}

const originKey = (key: string): string => `origin of ${key}`;

/** Adds the index of the call to each of its options, so that an inherited option can be traced back. */
const withOrigins = (call: CallDesign, index: number): CallDesign => ({
  ...call,
  values: { ...call.values, ...Object.fromEntries(Object.keys(call.values).map((key) => [originKey(key), index])) },
});

/** An option that several endpoints inherit is reported only if none of them uses it. */
export function ineffectiveCalls(caller: Component, all: Components): readonly Inconsistency[] {
  const calls = resolvedCalls({ ...caller, calls: caller.calls.map(withOrigins) }, all);
  return caller.calls.flatMap((written, index) => {
    const path = pathToCall(caller, written);
    const callee = all.get(written.to);
    const skipped = reasonToSkip(caller, written, all);
    if (callee === undefined) return [];
    if (skipped !== undefined) return noEffectIf(true, path, skipped);
    if (onlyWrites(caller, written) && callee.type === types.PROJECTION)
      return [
        {
          path,
          message:
            'always fails, because jobs and events are writes, which a projection rejects; call its event store, or give the call of a job `for: reads`',
          isWarning: true,
        },
      ];
    return CALL_OPTIONS.filter((option) => isSet(written, option)).flatMap((option) => {
      const uses = calls
        .filter(({ values }) => values[originKey(option.key)] === index)
        .map((call) => ({ call, caller, callee, calls, all }));
      const rules = uses.map((use) => ruleAgainst(use, option));
      const at = `${path}.${option.key}`;
      if (rules.includes(undefined)) {
        const message = limitationOf(uses, option);
        return message === undefined ? [] : [{ path: at, message, isWarning: true, isHarmless: true }];
      }
      const reason = rules[0]?.because ?? `the other entries for "${written.to}" replace it; set it there`;
      // A read preference still makes the replicas spend their `apply time`.
      const warnings: readonly Inconsistency[] =
        option === CALL_READ_FROM
          ? [{ path: at, message: `selects no node, because ${reason}`, isWarning: true }]
          : noEffectIf(true, at, reason);
      return rules[0]?.isHarmless ? harmless(warnings) : warnings;
    });
  });
}

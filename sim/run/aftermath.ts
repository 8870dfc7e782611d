/**
 * Classifies the state of a system after its faults: it has recovered, it is still recovering, or it stays down.
 *
 * A metastable failure persists after its trigger has gone (Bronson et al., HotOS 2021; Huang et al., OSDI 2022). Low
 * goodput at the end of a run is not enough to show one, because a long backlog also keeps goodput low while it drains.
 * A system therefore counts as not recovered only if the run continues long enough and shows no sign of improvement.
 * Even then it may only be waiting for a timer, such as a breaker's or a DNS record's, unless overload sustains the failure.
 */
import { conditionsOf, withExtension } from '../base/run-seed.ts';
import { durationText, ms, s, type Micros } from '../base/time.ts';
import type { Fault } from '../faults/core/fault.ts';
import { clientGroups, userRequests } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import { isInClass } from '../history/request-classes.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import type { RunResult } from './result.ts';

/** Whether and when the goodput of all client groups returned to 90 % of its level before the first fault. */
export type Aftermath =
  /** `timeUs` is counted from the end of the last fault, or from the start of a fault that never heals. */
  | { readonly status: 'recovered'; readonly timeUs: Micros }
  /**
   * All faults had healed, and goodput stayed low without improving for the remaining `observedUs` of the load. `idle` is
   * set if nothing was overloaded: the system is then stuck or waiting for a timer, and not shown to be metastable.
   */
  | { readonly status: 'not recovered'; readonly observedUs: Micros; readonly idle?: true }
  | { readonly status: 'undecided'; readonly reason: string };

/** The time after the faults must be at least this fraction of the run to show that a failure persists. */
const LEAST_OBSERVED = 0.2;
/** A backlog that shrinks by this fraction is draining. A full bounded queue varies less. */
const DRAINING = 0.02;
/** A smaller backlog is the ordinary queueing of a busy system. */
const LEAST_BACKLOG = 10;
/** The names of the gauges that count waiting work, such as `cpu.queue` and `queue.undelivered`. */
const BACKLOG_GAUGE = /(^|[. ])(queue|waiting|undelivered)$/;
/** The gauges of requests that wait for a server's capacity. Messages also pile up while their consumers are idle. */
const SERVER_QUEUE = /^(cpu\.|disk\.|threads\.)?queue$/;
/** The counters of requests and processes that overload ends before a queue can form. */
const OVERLOAD_COUNTER = /^(shed|killed|out-of-memory)$/;

const undecided = (reason: string): Aftermath => ({ status: 'undecided', reason });

/** Returns the state of the system after the faults of a run. A run without faults has recovered at once. */
export function aftermathOf(result: RunResult): Aftermath {
  const { recovery = [], faults, engine } = result;
  if (faults.length === 0) return { status: 'recovered', timeUs: 0 };
  if (faults.some(({ at }) => at >= engine.reached)) return undecided('the run ends before a fault starts');
  const down = recovery.filter(({ status }) => status === 'not recovered');
  if (down.length === 0) {
    const stalled = result.verdicts.find(({ witness }) => witness?.facts?.['stalledWork'] !== undefined)?.measured;
    if (stalled?.value === null)
      return undecided('requests succeed, but their work is still stalled when the run ends');
    const times = [
      ...recovery.flatMap(({ timeUs }) => timeUs ?? []),
      ...(stalled === undefined ? [] : [stalled.value]),
    ];
    if (times.length > 0) return { status: 'recovered', timeUs: Math.round(Math.max(0, ...times)) };
    return undecided(recovery[0]?.reason ?? 'the run has no client requests');
  }
  if (result.healedAt === undefined || result.schedule.some((fault) => (fault as Pick<Fault, 'stays'>).stays === true))
    return undecided(
      'goodput is still low under an active fault; the run does not show whether it returns without the fault',
    );
  const groups = clientGroups(userRequests(result.operations));
  const states = down.flatMap(({ client, from, classes = [] }) => {
    const requests = groups.get(client) ?? [];
    const failing = classes.filter(({ status }) => status === 'not recovered');
    const affected = requests.filter((one) => failing.length === 0 || failing.some((of) => isInClass(one, of)));
    return persistence(result, affected, from);
  });
  return states.find(({ status }) => status === 'not recovered') ?? (states[0] as Aftermath);
}

/** A longer run adds the length of the run, and at least this time. */
const LEAST_ADDED: Micros = s(30);

/**
 * Decides about a run that has not recovered. One run cannot tell that from a backlog whose turning point lies after its end, so
 * only a longer one, with its load, can show that the failure lasts. `runWith` repeats the run with another seed.
 */
export function confirmedAftermath(result: RunResult, runWith: (seed: string) => RunResult | undefined): Aftermath {
  const { base, extension } = conditionsOf(result.seed);
  const by = (extension?.by ?? 0) + Math.max(result.engine.reached, LEAST_ADDED);
  const longer = runWith(withExtension(base, { by, hasLoad: true }));
  if (longer === undefined) return undecided('goodput is still low when the run ends, and a longer run has failed');
  const loadOf = ({ operations }: RunResult): Micros => lastStart(userRequests(operations));
  const later = aftermathOf(longer);
  const isBlocked = longer.operations.some(({ outcome }) => outcome === 'pending');
  if (later.status !== 'not recovered' || isBlocked || loadOf(longer) > result.engine.reached) return later;
  return undecided('goodput is still low when the load ends; make the load last longer');
}

/** Decides whether the low goodput of one client group, from the time `from` on, shows no sign of ending. */
function persistence(result: RunResult, requests: readonly Operation[], from: Micros): Aftermath {
  const { engine, network } = result;
  // A closed-loop client that is still waiting sends nothing, but its load has not ended.
  const until = requests.some(({ outcome }) => outcome === 'pending') ? engine.reached : lastStart(requests);
  const observedUs = Math.max(0, until - from);
  const stillLow = `goodput is still low ${durationText(Math.round(observedUs / ms(100)) * ms(100))} after the faults`;
  if (observedUs < Math.max(LEAST_OBSERVED * engine.reached, 2 * timeToFail(requests, from)))
    return undecided(`${stillLow}, when the load ends; make the run longer`);
  const middle = from + observedUs / 2;
  const late = from + (3 * observedUs) / 4;
  const before = backlogIn(result, middle, late);
  const after = backlogIn(result, late, until);
  // A backlog on a link has no gauge. It shows as more than a second's worth of messages in flight.
  const isInFlight = network.inFlight > LEAST_BACKLOG + (network.sent * s(1)) / engine.reached;
  if (isInFlight || (before >= LEAST_BACKLOG && after < (1 - DRAINING) * before))
    return undecided(`${stillLow}, but a backlog is draining; make the run longer`);
  const earlier = successesIn(requests, middle, late);
  const later = successesIn(requests, late, until);
  if (later - earlier > 3 * Math.sqrt(earlier + later))
    return undecided(`${stillLow}, but it is rising; make the run longer`);
  return { status: 'not recovered', observedUs, ...(showsOverload(result, middle, until) ? {} : { idle: true }) };
}

/** Returns true if, between two instants, servers have longer queues than before the faults, shed load or are killed. */
function showsOverload(result: RunResult, from: Micros, to: Micros): boolean {
  const firstFault = result.faults.reduce((first, { at }) => Math.min(first, at), from);
  if (backlogIn(result, from, to, SERVER_QUEUE) >= 1 + backlogIn(result, 0, firstFault, SERVER_QUEUE)) return true;
  return result.metrics.counters.some(
    ({ name, series }) =>
      OVERLOAD_COUNTER.test(name) && series?.values.slice(Math.ceil(from / series.bucketUs)).some((n) => n > 0),
  );
}

const lastStart = (requests: readonly Operation[]): Micros =>
  requests.reduce((last, one) => Math.max(last, latencyStart(one)), 0);

const successesIn = (requests: readonly Operation[], from: Micros, to: Micros): number =>
  requests.filter(({ outcome, completedAt }) => outcome === 'ok' && completedAt >= from && completedAt < to).length;

/** Returns the median time, including retries, after which requests gave up from `from` on. It is 0 if none did. */
function timeToFail(requests: readonly Operation[], from: Micros): Micros {
  const times = requests
    .filter(({ outcome, completedAt }) => (outcome === 'fail' || outcome === 'info') && completedAt >= from)
    .map(({ invokedAt, completedAt }) => completedAt - invokedAt);
  return times.sort((a, b) => a - b)[times.length >> 1] ?? 0;
}

/** Returns the mean amount of waiting work on all nodes between two instants. */
function backlogIn({ metrics }: RunResult, from: Micros, to: Micros, gauges = BACKLOG_GAUGE): number {
  let backlog = 0;
  for (const { name, series } of metrics.gauges) {
    if (series === undefined || !gauges.test(name)) continue;
    const first = Math.floor(from / series.bucketUs);
    const levels = series.values.slice(first, Math.max(first + 1, Math.floor(to / series.bucketUs)));
    backlog += levels.reduce((sum, level) => sum + level, 0) / Math.max(1, levels.length);
  }
  return backlog;
}

/** The success rate below which a system does not sustain its load. */
const SUSTAINED = 0.9;
/** A success rate is estimated from at least this many requests. */
const LEAST_REQUESTS = 20;

/** Returns the success rate of the worst client group in the last quarter of its load. It is 1 without enough requests. */
export function finalSuccessRate({ operations }: Pick<RunResult, 'operations'>): number {
  const rates = [...clientGroups(userRequests(operations)).values()].map((requests) => {
    const completed = requests.filter(({ outcome }) => outcome !== 'pending');
    const count = Math.max(LEAST_REQUESTS, Math.ceil(completed.length / 4));
    if (completed.length < count) return 1;
    return completed.slice(-count).filter(({ outcome }) => outcome === 'ok').length / count;
  });
  return rates.reduce((lowest, rate) => Math.min(lowest, rate), 1);
}

/**
 * Returns true if a system does not sustain its load at the end of a run: more than a tenth of some client group's
 * requests fail, or a backlog keeps growing.
 */
export function isOverloaded(result: RunResult): boolean {
  if (finalSuccessRate(result) < SUSTAINED) return true;
  const requests = userRequests(result.operations);
  const until = lastStart(requests);
  const [middle, late, last] = [4, 6, 8].map((n) => backlogIn(result, ((n - 1) * until) / 8, (n * until) / 8)) as [
    number,
    number,
    number,
  ];
  // At exactly 100 % utilisation a queue is a random walk, whose standard deviation is the root of its arrivals.
  return last > late && late > middle && last - middle > LEAST_BACKLOG + Math.sqrt(requests.length);
}

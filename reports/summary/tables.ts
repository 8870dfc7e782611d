/** Formats a summary as table cells and sentences. The terminal and the HTML report show the same text. */
import { errorName } from '../../explain/base/error-names.ts';
import { sum } from '../../sim/base/collections.ts';
import { className, covers } from '../../sim/history/request-classes.ts';
import { counted, grouped, length } from '../../explain/base/quantity.ts';
import type { Staleness } from '../../sim/run/audit.ts';
import { MAX_COMPONENTS } from './components.ts';
import { isControlRole } from '../base/components.ts';
import { qualifiedName } from './limited-resources.ts';
import { greatest } from './node-metrics.ts';
import { QUEUE_LIMIT, RATE_LIMIT } from './rejections.ts';
import type {
  Bottleneck,
  ClientSummary,
  CompletionSummary,
  ComponentSummary,
  EndpointSummary,
  IdleAutoscaler,
  KillSummary,
  OutcomeCounts,
  ResourceUsage,
  RolloutSummary,
  RunSummary,
  TimeSpan,
} from './summary-data.ts';

export interface SummaryTable {
  readonly header: readonly string[];
  /** The first cell of a row is a name. */
  readonly rows: readonly (readonly string[])[];
  /** Details that do not fit into a column. */
  readonly notes: readonly string[];
}

export const NONE = '–';
const MAX_CAUSES = 4;
/** The busiest instance is named if its utilisation is this much above the mean. */
const IMBALANCE = 0.05;

/** Formats a number with three significant digits, or all the digits of a larger number. */
export const number = (value: number): string =>
  value >= 100 ? grouped(Math.round(value)) : String(Number(value.toFixed(value >= 10 ? 1 : 2)));

/** Adds decimals as needed, so that only 0 reads `0 %` and only 1 reads `100 %`. */
export function percent(ratio: number, decimals = 1): string {
  const rounded = Number((ratio * 100).toFixed(decimals));
  const isMisleading = (rounded === 0 && ratio > 0) || (rounded === 100 && ratio < 1);
  return isMisleading && decimals < 6 ? percent(ratio, decimals + 1) : `${rounded} %`;
}

export const busy = (ratio: number): string => (ratio > 0 && ratio < 0.005 ? '<1 %' : `${Math.round(ratio * 100)} %`);
const rate = (perSecond: number): string => `${number(perSecond)}/s`;
const duration = (us: number): string => (us === 0 ? '0' : us < 0.5 ? '<1 µs' : length(Math.round(us)));
const times = (factor: number): string => `${factor.toFixed(2)}×`;
const cell = (value: number | undefined, format: (value: number) => string): string =>
  value === undefined ? NONE : format(value);
const nameOf = (name: string, instances: number): string => (instances > 1 ? `${name} ×${grouped(instances)}` : name);
export const resourceName = (resource: string): string => (resource === 'cpu' ? 'CPU' : resource);

export const formatSpan = ({ fromUs, toUs }: TimeSpan): string =>
  `from ${length(Math.round(fromUs))} to ${length(Math.round(toUs))}`;

/** Removes the columns that are empty in every row. */
export function table(header: readonly string[], rows: SummaryTable['rows'], notes: readonly string[]): SummaryTable {
  const isUsed = header.map((_, i) => i === 0 || rows.some((row) => row[i] !== NONE));
  const used = (row: readonly string[]): readonly string[] => row.filter((_, i) => isUsed[i]);
  return { header: used(header), rows: rows.map(used), notes };
}

/** The start of an endpoint's name in the row below its client group. */
export const ENDPOINT_MARK = '↳ ';
const MAX_ENDPOINTS = 20;

/** Returns the endpoints that get a row. If there are too many, those with the most errors do. */
function shownEndpoints({ endpoints = [], requests }: ClientSummary): readonly EndpointSummary[] {
  if (endpoints[0]?.requests.total === requests.total) return [];
  const badShare = (one: EndpointSummary): number => one.errorRate + (one.hung ?? 0) / one.requests.total;
  const worst = new Set(endpoints.toSorted((a, b) => badShare(b) - badShare(a)).slice(0, MAX_ENDPOINTS));
  return endpoints.filter((one) => worst.has(one));
}

function requestCells(
  { requests, latency, recovery, ...rates }: EndpointSummary,
  attempts?: number,
): readonly string[] {
  const time = (us: number): string => (us === 0 ? '0 s' : duration(us));
  return [
    grouped(requests.total),
    rate(rates.throughputPerSecond),
    percent(rates.errorRate),
    cell(rates.hung, (hung) => percent(hung / requests.total)),
    ...(['meanUs', 'p50Us', 'p95Us', 'p99Us', 'maxUs'] as const).map((field) => cell(latency?.[field], duration)),
    cell(attempts, times),
    cell(recovery?.longestOutageUs, time),
    recovery === undefined ? NONE : recovery.timeUs === null ? recovery.status : time(recovery.timeUs),
  ];
}

export function clientTable({ clients, staleness = [], declined = [] }: RunSummary): SummaryTable {
  const shown = clients.slice(0, MAX_COMPONENTS);
  const rows = shown.flatMap((client) => [
    [nameOf(client.name, client.nodes.length), ...requestCells(client, client.attemptsPerCall)],
    ...shownEndpoints(client).map((endpoint) => [ENDPOINT_MARK + endpoint.name, ...requestCells(endpoint)]),
  ]);
  const header = [
    'client',
    'requests',
    'throughput',
    'errors',
    'hung',
    'mean',
    'p50',
    'p95',
    'p99',
    'max',
    'attempts',
    'outage',
    'after fault',
  ];
  return table(header, rows, [
    ...shown.flatMap(clientNotes),
    ...staleness.slice(0, MAX_COMPONENTS).map(stalenessNote),
    ...declined.map(
      ({ component, count }) => `${component}: ${counted(count, 'expected rejection')}, not counted as errors`,
    ),
    ...omitted(clients.length - shown.length),
  ]);
}

export const stalenessNote = ({ subject, unit, count, of, longestUs = 0 }: Staleness): string =>
  unit === 'reads'
    ? `${subject}: ${grouped(count)} of ${grouped(of)} reads with a known value were stale, by up to ${duration(longestUs)}`
    : `${subject}: lacks ${grouped(count)} of ${grouped(of)} writes at the end`;

export const omitted = (count: number): readonly string[] =>
  count > 0 ? [`${grouped(count)} more are listed by --json`] : [];

/** Gives the state of the classes that have not recovered, and the outages of reads and writes if they differ. */
function classNotes({
  classes = [],
  service,
}: Partial<NonNullable<ClientSummary['recovery']>> = {}): readonly string[] {
  const states = (service === 'degraded' ? ['down', 'degraded'] : []).flatMap((level) => {
    const alike = classes.filter((one) => one.service === level);
    const names = alike.filter((one) => !alike.some((other) => other !== one && covers(other, one))).map(className);
    const more = names.length > MAX_CAUSES ? ` and ${names.length - MAX_CAUSES} more` : '';
    return names.length === 0 ? [] : `still ${level}: ${names.slice(0, MAX_CAUSES).join(', ')}${more}`;
  });
  const kinds = classes.filter(
    ({ endpoint, shard, longestOutageUs }) => (endpoint ?? shard) === undefined && longestOutageUs !== undefined,
  );
  const outages = kinds.map(({ longestOutageUs = 0 }) => longestOutageUs);
  const texts = kinds.map(({ kind, longestOutageUs: us = 0 }) => `${us === 0 ? 'none' : duration(us)} for ${kind}`);
  return [
    ...states,
    ...(Math.max(...outages) > 2 * Math.min(...outages) ? [`longest outage: ${texts.join(', ')}`] : []),
  ];
}

function clientNotes({ name, requests, neverBegun, recovery, endpoints = [] }: ClientSummary): readonly string[] {
  return [
    ...(requests.ok < requests.total ? [outcomeText(requests)] : []),
    ...(neverBegun > 0
      ? [`about ${counted(neverBegun, 'more request')} would have been sent if users had not been blocked`]
      : []),
    ...(recovery?.reason === undefined
      ? []
      : [`${recovery.status === 'not measured' ? 'recovery ' : ''}${recovery.status}: ${recovery.reason}`]),
    ...classNotes(recovery),
    ...(endpoints.length > MAX_ENDPOINTS ? [`--json lists all ${grouped(endpoints.length)} endpoints`] : []),
  ].map((note) => `${name}: ${note}`);
}

function outcomeText({ total, ok, errors, open, errorsByCause }: OutcomeCounts): string {
  const causes = errorsByCause.slice(0, MAX_CAUSES).map(({ cause, count }) =>
    // The table already has the share of all errors.
    count === errors ? errorName(cause) : `${errorName(cause)} ${grouped(count)} = ${percent(count / total)}`,
  );
  if (errorsByCause.length > MAX_CAUSES) causes.push(counted(errorsByCause.length - MAX_CAUSES, 'other cause'));
  return [
    `${grouped(ok)} ok`,
    ...(errors > 0 ? [`${counted(errors, 'error')} (${causes.join(', ')})`] : []),
    ...(open > 0 ? [`${grouped(open)} still open at the end`] : []),
  ].join(', ');
}

export function serviceTable({ services = [] }: RunSummary): SummaryTable {
  const shown = services.slice(0, MAX_COMPONENTS);
  const rows = shown.map(({ name, product, nodes, requests, latency, lockWaits, ...service }) => [
    nameOf(name, nodes.length),
    product,
    grouped(requests),
    rate(service.throughputPerSecond),
    grouped(service.errorResponses),
    ...(['p50Us', 'p99Us', 'maxUs'] as const).map((field) => cell(latency?.[field], duration)),
    cell(lockWaits?.count, grouped),
    cell(lockWaits?.totalUs, duration),
  ]);
  const notes = shown.flatMap(({ name, lockWaits: { unfinished = 0 } = {} }) =>
    unfinished > 0 ? [`${name}: ${counted(unfinished, 'lock wait')} never ended`] : [],
  );
  const counts = ['service', 'product', 'requests', 'throughput', 'error responses'];
  const header = [...counts, 'p50', 'p99', 'max', 'lock waits', 'lock wait time'];
  return table(header, rows, [...notes, ...omitted(services.length - shown.length)]);
}

const isMeasured = ({ role, throughputPerSecond, utilisation, queue, jobs }: ComponentSummary): boolean =>
  (!isControlRole(role) && throughputPerSecond !== undefined) || (utilisation ?? queue ?? jobs) !== undefined;

/** Lists the components that have a measurement. If there are too many, it keeps the busiest. */
export function componentTable({ components }: RunSummary): SummaryTable {
  const measured = components.filter(isMeasured);
  const busiest = new Set(
    measured.toSorted((a, b) => (b.utilisation ?? 0) - (a.utilisation ?? 0)).slice(0, MAX_COMPONENTS),
  );
  const shown = measured.filter((component) => busiest.has(component));
  const rows = shown.map(({ name, instances, resource = '', queue, ...component }) => [
    nameOf(name, Math.min(instances.length, component.peakInstances ?? Infinity)),
    cell(component.throughputPerSecond, rate),
    cell(component.utilisation, (ratio) => `${resourceName(resource)} ${busy(ratio)}`),
    cell(queue?.meanLength, number),
    cell(queue?.maxLength, number),
    ...(['meanUs', 'p99Us', 'maxUs'] as const).map((field) => cell(queue?.delay?.[field], duration)),
    cell(component.cacheHitRate, percent),
    cell(component.attemptsPerCall, times),
  ]);
  const header = [
    'component',
    'throughput',
    'utilisation',
    'queue mean',
    'max',
    'delay mean',
    'p99',
    'max',
    'hit rate',
    'attempts',
  ];
  return table(header, rows, [
    ...shown.flatMap((one) => [...imbalanceNotes(one), ...componentNotes(one)]),
    ...shown.flatMap((store) => poolNotes(store, components)),
    ...components.flatMap(lifecycleNotes),
    ...omitted(measured.length - shown.length),
  ]);
}

/** Names the instances with the largest and the smallest share, if the shares are far from even. */
export function imbalanceNotes({ name, instances, isUneven, jobs }: ComponentSummary): readonly string[] {
  if (isUneven !== true) return [];
  const sorted = instances.toSorted((a, b) => (b.share ?? 0) - (a.share ?? 0));
  const [most, least] = [sorted[0], sorted.at(-1)].map((one) => `${one?.node} gets ${busy(one?.share ?? 0)}`);
  const items = jobs === undefined ? 'requests' : 'jobs';
  return [`${name}: ${most} of the ${items}, and ${least}; an even share is ${busy(1 / instances.length)}`];
}

function completionText({ time, unfinished, dropped }: CompletionSummary): string {
  return [
    ...(time === undefined
      ? []
      : [`completion time mean ${duration(time.meanUs)}, p99 ${duration(time.p99Us)}, max ${duration(time.maxUs)}`]),
    ...(unfinished > 0 ? [`${counted(unfinished, 'job')} unfinished`] : []),
    ...(dropped > 0 ? [`${counted(dropped, 'job')} dead-lettered or dropped`] : []),
  ].join('; ');
}

function componentNotes({
  name,
  role,
  utilisation = 0,
  busiest,
  queue,
  rejected,
  jobs,
  completion,
  exceededPollIntervals: exceeded = 0,
}: ComponentSummary): readonly string[] {
  const notes: string[] = [];
  if (busiest !== undefined && busiest.utilisation - utilisation >= IMBALANCE)
    notes.push(`the busiest instance is ${busiest.node}, at ${busy(busiest.utilisation)}`);
  if (rejected !== undefined) {
    const bound = role === 'server' && rejected.limit === QUEUE_LIMIT ? 'at least ' : '';
    notes.push(`${bound}${counted(rejected.count, 'request')} rejected by its ${rejected.limit}`);
  }
  const isStuck = exceeded > 0 && exceeded >= (jobs?.total ?? 0) && (queue?.waitingAtEnd ?? 0) > 0;
  if (jobs !== undefined) {
    const outcome = jobs.ok < jobs.total ? `: ${outcomeText(jobs)}` : isStuck ? ', none committed' : ', all ok';
    notes.push(counted(jobs.total, 'background job') + outcome);
  }
  if (completion !== undefined) notes.push(completionText(completion));
  if (exceeded > 0) {
    const left = `members exceeded max poll interval ${counted(exceeded, 'time')}, and lost their partitions`;
    notes.push(isStuck ? `the group is stuck: ${left}` : left);
  }
  if (queue !== undefined && queue.waitingAtEnd > 0) {
    const oldest = queue.oldestAgeUs === undefined ? '' : `, the oldest for ${duration(queue.oldestAgeUs)}`;
    notes.push(`${grouped(queue.waitingAtEnd)} still waiting at the end${oldest}`);
  }
  return notes.map((note) => `${name}: ${note}`);
}

/** Pools grow on demand, so a calm run does not show that they can exceed a connection limit. */
function poolNotes({ name, instances }: ComponentSummary, callers: readonly ComponentSummary[]): readonly string[] {
  const usages = (some: ComponentSummary['instances']): readonly ResourceUsage[] =>
    some.flatMap(({ resources }) => resources);
  const limit = usages(instances).find(({ resource }) => resource === 'connection limit')?.capacity;
  if (limit === undefined) return [];
  const total = sum(
    callers.map((caller) => {
      const pool = usages(caller.instances).find(({ resource, callee }) => resource === 'pool' && callee === name);
      return (
        (pool?.capacity ?? 0) * greatest(caller.scaling?.map((step) => step.instances) ?? [caller.instances.length])
      );
    }),
  );
  return total > limit
    ? [`${name}: its callers' pools can grow to ${grouped(total)} connections, but it accepts only ${grouped(limit)}`]
    : [];
}

/** These times come from sampled series, so more digits would be misleading. */
const moment = (us: number): string => `${grouped(Number((us / 1e6).toFixed(1)))} s`;

/** Says why an autoscaler added nothing, with the field that decided it. */
function idleAutoscalerText(
  { isAtMaximum, metrics }: IdleAutoscaler,
  { resource, consumes }: ComponentSummary,
): string {
  if (isAtMaximum) return 'the component starts with its `max` instances';
  if (metrics.length === 0) return 'it made no evaluation; shorten `every`, or lengthen the run';
  const loadField = consumes === undefined ? 'concurrency' : 'queue depth';
  const reasons = metrics.map(({ metric, peak, target }) =>
    metric === 'cpu'
      ? `CPU peaked at ${busy(peak)}, and its target \`cpu\` is ${busy(target)}`
      : `the load of an instance peaked at ${number(peak)}, and its target \`${loadField}\` is ${number(target)}`,
  );
  const missesLimit = resource !== undefined && resource !== 'cpu' && metrics.every(({ metric }) => metric === 'cpu');
  if (missesLimit) reasons.push(`a \`concurrency\` target would also see its ${resource}`);
  return reasons.join('; ');
}

function lifecycleNotes(component: ComponentSummary): readonly string[] {
  const { name, kills, readinessFailures, scaling, rollout, idleAutoscaler } = component;
  const steps = scaling?.map(({ atUs, instances }, i) =>
    i === 0 ? counted(instances, 'instance') : `${grouped(instances)} at ${moment(atUs)}`,
  );
  return [
    ...(kills === undefined ? [] : [killText(kills)]),
    ...(readinessFailures === undefined
      ? []
      : [`a failed readiness probe took an instance out of service ${counted(readinessFailures, 'time')}`]),
    ...(steps === undefined ? [] : [steps.join(' → ')]),
    ...(idleAutoscaler ? [`the autoscaler added no instance: ${idleAutoscalerText(idleAutoscaler, component)}`] : []),
    ...(rollout === undefined ? [] : [rolloutText(rollout)]),
  ].map((note) => `${name}: ${note}`);
}

function killText({ outOfMemory, liveness, firstAtUs }: KillSummary): string {
  const kinds = [
    ...(outOfMemory > 0 ? [counted(outOfMemory, 'out-of-memory kill')] : []),
    ...(liveness > 0 ? [counted(liveness, 'liveness probe kill')] : []),
  ];
  return `${kinds.join(' and ')}${outOfMemory + liveness > 1 ? ', the first' : ''} at ${moment(firstAtUs)}`;
}

function rolloutText({ status, startedAtUs, rollbackAtUs, endedAtUs }: RolloutSummary): string {
  const isRollbackLong =
    rollbackAtUs !== undefined && (endedAtUs === undefined || moment(rollbackAtUs) !== moment(endedAtUs));
  return [
    `rollout started at ${moment(startedAtUs)}`,
    ...(isRollbackLong ? [`rollback started at ${moment(rollbackAtUs)}`] : []),
    endedAtUs === undefined ? `still ${status} at the end` : `${status} at ${moment(endedAtUs)}`,
  ].join(', ');
}

/** Below this utilisation the busiest resource is not worth calling a bottleneck. */
const NOTABLE = 0.25;
const NOTABLE_WAIT_US = 100_000;

/** Lists the resources other than CPUs that were notably busy or rejected requests. If there are too many, it keeps the busiest. */
export function resourceTable({ resources = [] }: RunSummary): SummaryTable {
  const notable = resources
    .filter(
      ({ resource, utilisation = 0, wait, rejected }) =>
        resource !== 'cpu' && (utilisation >= NOTABLE || rejected > 0 || (wait?.p99Us ?? 0) >= NOTABLE_WAIT_US),
    )
    .toSorted((a, b) => (b.utilisation ?? 1) - (a.utilisation ?? 1));
  const rows = notable
    .slice(0, MAX_COMPONENTS)
    .map((one) => [
      `${one.component}: ${qualifiedName(one)}`,
      cell(one.capacity, one.resource === RATE_LIMIT ? rate : number),
      cell(one.utilisation, busy),
      cell(one.idle, busy),
      ...(['meanUs', 'p99Us', 'maxUs'] as const).map((field) => cell(one.wait?.[field], duration)),
      cell(one.rejected || undefined, grouped),
    ]);
  const header = ['resource', 'capacity', 'utilisation', 'idle', 'wait mean', 'p99', 'max', 'rejected'];
  return table(header, rows, omitted(notable.length - rows.length));
}

export function formatBottleneck(bottleneck: Bottleneck): string {
  const {
    component,
    node,
    resource,
    queue,
    utilisation,
    idle = 0,
    wait,
    rejected = 0,
    saturated,
    during,
    kills,
  } = bottleneck;
  if (kills !== undefined) return `${component}, whose instances were killed (${killText(kills)})`;
  const waited = wait === undefined || wait.meanUs === 0 ? '' : `, mean wait ${duration(wait.meanUs)}`;
  if (utilisation === undefined && queue === component) return `${queue}, where a backlog built up${waited}`;
  if (utilisation === undefined)
    return queue === undefined
      ? `${component}, whose ${resource} rejected requests`
      : `${component}, which fell behind ${queue}${waited}`;
  const instance = node === component ? '' : ` ${bottleneck.callee === undefined ? 'of' : 'at'} ${node}`;
  const level =
    idle > 0 ? `${busy(utilisation)} taken, ${busy(idle)} by idle connections of pools` : `${busy(utilisation)} busy`;
  const usage = `${resourceName(qualifiedName(bottleneck))}${instance} ${level}`;
  const effects = `${waited}${rejected > 0 ? `, ${grouped(rejected)} rejected` : ''}${queue === undefined ? '' : `, backlog in ${queue}`}`;
  if (during !== undefined) return `${component}, saturated ${formatSpan(during)} (${usage} on average${effects})`;
  if (saturated) return `${component}, saturated (${usage}${effects})`;
  return `none at this load; the busiest component is ${component} (${usage}${utilisation >= NOTABLE ? effects : ''})`;
}

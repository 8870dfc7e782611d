/**
 * Builds the data of a dashboard from the result of a run. It is plain data, and its size does not depend on the number
 * of requests.
 */
import { chooseBins, peakOf, type Series, type TimeBins } from '../base/time-bins.ts';
import { clientGroups, clientNodeOf, userRequests } from '../../sim/history/client-groups.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { componentsByNode, componentsOf, controllersOf, isControlRole } from '../base/components.ts';
import { boxesOf, type ComponentNodes } from '../map/boxes.ts';
import { NodeMetrics } from '../summary/node-metrics.ts';
import { summariseLoad } from '../summary/run-summary.ts';
import { withoutSpares } from '../summary/resources.ts';
import type { Unit } from './axes.ts';
import { incomingCalls } from './incoming-calls.ts';
import { markersOf, type Marker } from './markers.ts';
import { countedRequests, recordedRequests, type RequestSeries } from './request-series.ts';
import {
  counterSeries,
  resourceSeries,
  utilisationNamed,
  type NamedSeries,
  type ResourceSeries,
} from './resource-series.ts';
import type { ChartReference } from './panels.ts';
import { chartOfSlo, mergeSlos, slosOf, type ScopedSlo, type SloLine } from './slo-lines.ts';

/** The series of one instance of a component. */
export interface InstanceSeries extends Pick<RequestSeries, 'offered' | 'errorRate' | 'totals'> {
  readonly id: string;
  /** The use of the component's busiest resource. */
  readonly utilisation?: Series;
}

/** A client group or a component, with its series. */
export interface Subject extends ResourceSeries {
  readonly name: string;
  /** The ids of its first nodes. */
  readonly nodes: readonly string[];
  /** The requests that a client group sent or a component received, or the jobs of a worker. Absent if there were none. */
  readonly requests?: RequestSeries;
  /** The instances, if there are several. Of too many, it has those with the most and the fewest requests. */
  readonly byInstance?: readonly InstanceSeries[];
  /** Set if `requests` are background jobs. */
  readonly isWorker?: true;
  readonly slos: readonly SloLine[];
  /** The requests of a client group to each endpoint, highest error rate first. Absent unless there are several. */
  readonly endpoints?: readonly Subject[];
  /** Set for a service of `machines()`. Its charts replace the error rate, and its status the health in the list. */
  readonly service?: {
    readonly status: string;
    readonly charts: readonly {
      readonly title: string;
      readonly unit: Unit;
      readonly series: readonly NamedSeries[];
    }[];
  };
}

export interface DashboardData {
  readonly bins: TimeBins;
  /** The client groups. If there are several, the first entry is their total. */
  readonly clients: readonly Subject[];
  /** The components, with the most failed requests and then the highest utilisation first. */
  readonly components: readonly Subject[];
  readonly markers: readonly Marker[];
  /** @internal The saturated component, whose charts are shown first. */
  readonly overloaded?: string;
  /** @internal The chart of a violated SLO that counts only some of the requests. */
  readonly first?: ChartReference;
  /** The number of entries that were left out of each list to bound the size. */
  readonly omitted: { readonly clients: number; readonly components: number; readonly markers: number };
}

export interface DashboardOptions {
  /**
   * The nodes of each component and client group.
   * @defaultValue The components of the system map.
   */
  readonly components?: readonly ComponentNodes[];
}

const MAX_CLIENT_GROUPS = 16;
const MAX_ENDPOINTS = 12;
const MAX_COMPONENTS = 100;
const MAX_MARKERS = 24;
const MAX_NODES = 48;
const MAX_INSTANCES = 16;

interface Run {
  readonly result: RunResult;
  readonly bins: TimeBins;
  readonly metrics: NodeMetrics;
  /** The user requests of each node. */
  readonly requests: ReadonlyMap<string, readonly Operation[]>;
  readonly slos: readonly ScopedSlo[];
}

/**
 * Returns the dashboard of a run, or undefined if no client made a request. Components have request rates if the run had
 * `traffic: true`, and also latencies with `traffic: { latency: true }`.
 */
export function dashboardOf(result: RunResult, options: DashboardOptions = {}): DashboardData | undefined {
  const { components = boxesOf(componentsOf(result)) } = options;
  const metrics = new NodeMetrics(result.metrics);
  const operations = userRequests(result.operations);
  const requests = clientGroups(operations);
  const groups = components.filter(({ ids }) => ids.some((id) => requests.has(id) || isCounting(id, metrics)));
  if (groups.length === 0) return undefined;
  const clientNodes = groups.flatMap(({ ids }) => ids);
  const offered = Math.max(operations.length, metrics.total(clientNodes, 'offered'));
  const bins = chooseBins(Math.max(1, result.engine.reached), offered, result.traffic?.latency?.every);
  const names = new Set(components.flatMap(({ name, ids }) => [name, ...ids]));
  const run = { result, bins, metrics, requests, slos: slosOf(result.verdicts, names) };
  const clients = groups.map((group) => clientSubject(group, run));
  const worst = new Set(bySeverity(clients).slice(0, MAX_CLIENT_GROUPS));
  // A client that also has a CPU, such as a peer, is a component too.
  const servers = components.filter(
    (one) => !groups.includes(one) || one.ids.some((id) => metrics.gauge(id, 'cpu.busy') !== undefined),
  );
  const subjects = byImpact(componentSubjects(servers, run));
  const markers = markersOf(result);
  const { bottleneck } = summariseLoad(result);
  const missed = run.slos.find(({ scope, line }) => line.isViolated && scope !== undefined);
  return {
    bins,
    ...(bottleneck?.saturated && { overloaded: bottleneck.component }),
    ...(missed && { first: chartOfSlo(missed) }),
    clients: [
      ...(clients.length > 1 ? [allClients(clients, clientNodes, run)] : []),
      ...clients.filter((client) => worst.has(client)),
    ],
    components: subjects.slice(0, MAX_COMPONENTS),
    markers: markers.slice(0, MAX_MARKERS),
    omitted: {
      clients: clients.length - worst.size,
      components: Math.max(0, subjects.length - MAX_COMPONENTS),
      markers: Math.max(0, markers.length - MAX_MARKERS),
    },
  };
}

const isCounting = (node: string, metrics: NodeMetrics): boolean => metrics.total([node], 'offered') > 0;

/** Returns the share of all requests that failed, as in the run summary. */
export function overallErrorRate({ requests }: Subject): number {
  const { offered = 0, failed = 0 } = requests?.totals ?? {};
  return failed === 0 ? 0 : failed / Math.max(offered, failed);
}

export const peakUtilisation = ({ utilisation = [] }: Subject): number =>
  peakOf(utilisation.map(({ values }) => peakOf(values)));

const bySeverity = (subjects: readonly Subject[]): readonly Subject[] =>
  subjects.toSorted((a, b) => overallErrorRate(b) - overallErrorRate(a) || peakUtilisation(b) - peakUtilisation(a));

/** Ranking by error rate would put a component with a handful of requests, and nearly empty charts, first. */
const byImpact = (subjects: readonly Subject[]): readonly Subject[] =>
  bySeverity(subjects).toSorted((a, b) => (b.requests?.totals.failed ?? 0) - (a.requests?.totals.failed ?? 0));

const scopedSlos = ({ name, ids }: ComponentNodes, { slos }: Run): readonly SloLine[] =>
  slos.filter(({ scope }) => scope !== undefined && (scope === name || ids.includes(scope))).map(({ line }) => line);

function clientSubject(group: ComponentNodes, run: Run): Subject {
  const unscoped = run.slos.filter(({ scope }) => scope === undefined).map(({ line }) => line);
  return {
    name: group.name,
    nodes: group.ids.slice(0, MAX_NODES),
    requests: sentRequests(group.ids, run),
    ...endpointsOf(group.ids, run),
    slos: mergeSlos([...unscoped, ...scopedSlos(group, run)]),
  };
}

/** The total has the SLO lines that all groups share. */
function allClients(clients: readonly Subject[], nodes: readonly string[], run: Run): Subject {
  const slos = mergeSlos(clients.flatMap((client) => client.slos)).filter(({ label }) =>
    clients.every((client) => client.slos.some((line) => line.label === label)),
  );
  return { name: 'All clients', nodes: [], requests: sentRequests(nodes, run), ...endpointsOf(nodes, run), slos };
}

function endpointsOf(nodes: readonly string[], { bins, requests, slos }: Run): Pick<Subject, 'endpoints'> {
  const named = nodes.flatMap((node) => requests.get(node)?.filter(({ endpoint }) => endpoint !== undefined) ?? []);
  const endpoints = [...Map.groupBy(named, ({ endpoint = '' }) => endpoint)].map(([name, own]): Subject => ({
    name,
    nodes: [],
    requests: recordedRequests(bins, [own]),
    slos: mergeSlos(slos.filter(({ endpoint }) => endpoint === name).map(({ line }) => line)),
  }));
  return endpoints.length < 2 ? {} : { endpoints: bySeverity(endpoints).slice(0, MAX_ENDPOINTS) };
}

function sentRequests(nodes: readonly string[], { result, bins, metrics, requests }: Run): RequestSeries {
  // A client with `record: false` has only counters.
  if (nodes.some((node) => !requests.has(node) && metrics.total([node], 'ok', 'fail', 'info') > 0)) {
    return countedRequests(bins, {
      offered: counterSeries(metrics, nodes, ['offered']),
      successful: counterSeries(metrics, nodes, ['ok']),
      failed: counterSeries(metrics, nodes, ['fail', 'info']),
    });
  }
  const members = new Set(nodes);
  const queued = (result.neverBegun ?? []).filter((entry) => entry.every === 0 && members.has(clientNodeOf(entry)));
  return recordedRequests(
    bins,
    nodes.map((node) => requests.get(node) ?? []),
    queued.map(({ first }) => first),
  );
}

/** A Node program receives TCP segments instead of calls, but it counts the responses of its servers. */
function responsesOf({ role, ids }: ComponentNodes, { bins, metrics }: Run): RequestSeries | undefined {
  if (role !== 'program' || metrics.total(ids, 'served', 'failed') === 0) return undefined;
  return countedRequests(bins, {
    offered: counterSeries(metrics, ids, ['served', 'failed']),
    successful: counterSeries(metrics, ids, ['served']),
    failed: counterSeries(metrics, ids, ['failed']),
  });
}

function componentSubjects(components: readonly ComponentNodes[], run: Run): readonly Subject[] {
  const { result, bins, metrics } = run;
  const jobsByNode = clientGroups(result.operations.filter(({ background }) => background === true));
  const callsTo = incomingCalls(result, bins);
  const componentOf = (node: string): string | undefined => componentsByNode(result).get(node)?.name;
  return components
    .filter(({ role }) => !isControlRole(role))
    .map((component) => {
      const { name, ids } = component;
      const jobs = ids.map((id) => jobsByNode.get(id) ?? []);
      const isWorker = jobs.some((list) => list.length > 0);
      const requests = isWorker ? recordedRequests(bins, jobs) : (callsTo(component) ?? responsesOf(component, run));
      const source = { bins, metrics, nodes: ids, componentOf };
      const resources = resourceSeries(controllersOf(result, name), source);
      const instanceOf = (id: string): InstanceSeries => {
        const own = isWorker ? recordedRequests(bins, [jobsByNode.get(id) ?? []]) : callsTo(component, id);
        const { offered, errorRate, totals } = own ?? recordedRequests(bins, []);
        const utilisation = utilisationNamed(resources.utilisation?.[0]?.name ?? '', { ...source, nodes: [id] });
        return { id, offered, errorRate, totals, ...(utilisation && { utilisation }) };
      };
      const started = requests === undefined ? [] : withoutSpares(ids, metrics).slice(0, MAX_NODES);
      const byInstance = started.length < 2 ? [] : extremes(started.map(instanceOf));
      return {
        name,
        nodes: ids.slice(0, MAX_NODES),
        ...(requests === undefined ? {} : { requests }),
        ...(byInstance.some(({ totals }) => totals.offered > 0) && { byInstance }),
        ...(isWorker ? { isWorker } : {}),
        ...resources,
        slos: mergeSlos(scopedSlos(component, run)),
      };
    });
}

function extremes(instances: readonly InstanceSeries[]): readonly InstanceSeries[] {
  const sorted = instances.toSorted((a, b) => b.totals.offered - a.totals.offered);
  const middle = new Set(sorted.slice(MAX_INSTANCES / 2, -MAX_INSTANCES / 2));
  return instances.filter((one) => !middle.has(one));
}

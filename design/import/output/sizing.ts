/**
 * Chooses the numbers that deployment files do not give: request rates, service times, shares of calls and timeouts. They are
 * chosen together, so that every component has spare capacity and the design meets its latency target without faults.
 */
import { formatList } from '../../../project/base/data.ts';
import { calleesOf, isStore, servesRequests, type Graph, type Service } from '../infer/graph.ts';
import { Routing } from './routing.ts';

const MAX_UTILISATION = 0.3;
/** The mean number of calls that one request to a service may cause. Calls along all paths of a graph can be exponentially many. */
const MAX_FAN_OUT = 40;
const RATES = [100, 50, 20, 10, 5];
const MAX_CALLS_PER_SECOND = 1_500;
/** In milliseconds. */
const MAX_SLOWEST = 2_000;
const MAX_NODES = 2_000;
const MAX_LINKS = 50_000;
/** The limits of a design, for one instance and for all workers. */
const MAX_CONCURRENCY = 10_000;
const MAX_TOTAL_CONCURRENCY = 100_000;
/** More partitions would make the run slow. */
const MAX_PARTITIONS = 24;
/** The time for a round trip on the default network, with a margin, in milliseconds. */
const ROUND_TRIP = 1;

export interface Size {
  readonly instances: number;
  readonly maxInstances: number;
  readonly cores: number;
  /** The cores that an instance really has, which can be a fraction. Undefined if the files do not say. */
  readonly cpu: number | undefined;
  /** The utilisation of `cores` at which the autoscaler adds instances. */
  readonly cpuTarget: number | undefined;
  /** The jobs or connections that an instance has in progress at most. Undefined if there is no limit. */
  slots: number | undefined;
  /** The number of partitions of a log. */
  partitions?: number;
  /** The mean, in milliseconds. */
  serviceTime: number;
  /** The share of requests for which it calls each callee. */
  readonly shares: Map<Service, number>;
  /** The callees of which each request reaches one, with the endpoints that select them. */
  readonly routes: ReadonlyMap<Service, ReadonlySet<string>>;
  /** The requests per second that it receives. */
  rate: number;
  /** A time in milliseconds within which it responds to nearly all requests. */
  slowest: number;
  /** The mean response time, in milliseconds. */
  mean: number;
}

export interface Sizing {
  /** The requests per second of each client group. */
  readonly rate: number;
  readonly routing: Routing;
  of(service: Service): Size;
}

export function sizeGraph(graph: Graph): Sizing {
  const cap = instanceCap(graph);
  const routing = new Routing(graph);
  const sizes = new Map(graph.services.map((one) => [one, initialSize(one, cap, routing)]));
  const of = (service: Service): Size => sizes.get(service) as Size;
  limitConcurrency(graph, of);
  partitionLogs(graph, sizes);
  const successorsOf = graph.successors();
  const order = calleesFirst(graph.services, successorsOf);
  const fanOut = new Map<Service, number>();
  for (const service of order) fanOut.set(service, assignShares(service, successorsOf(service), of(service), fanOut));
  assignRates(graph, order.toReversed(), routing, of);
  const longest = (size: Size, rate: number): number =>
    (1_000 * Math.min(MAX_UTILISATION, (size.cpuTarget ?? 1) / 2) * size.instances * size.cores) / (size.rate * rate);
  const calls = order.reduce((sum, one) => sum + of(one).rate, 0);
  boundLatencies(order, of);
  // By Little's law, the slots in use are the rate times the response time.
  const hasCapacity = (size: Size, rate: number): boolean =>
    size.serviceTime <= longest(size, rate) &&
    (size.rate * rate * size.mean) / 1_000 <= MAX_UTILISATION * size.instances * (size.slots ?? Infinity);
  const fits = (rate: number): boolean =>
    rate * calls <= MAX_CALLS_PER_SECOND && order.every((one) => hasCapacity(of(one), rate));
  const rate = RATES.find(fits) ?? Math.min(...RATES);
  for (const size of sizes.values()) {
    size.serviceTime = Math.max(0.001, Math.min(size.serviceTime, longest(size, rate)));
    size.rate *= rate;
  }
  boundLatencies(order, of);
  // Deep graphs would otherwise need a latency target that is longer than the run.
  for (let i = 0; i < 8 && order.some((one) => of(one).slowest > MAX_SLOWEST); i++) {
    for (const size of sizes.values()) size.serviceTime = Math.max(0.001, size.serviceTime / 2);
    boundLatencies(order, of);
  }
  return { rate, routing, of };
}

/** Reduces the concurrency that the files state to what a design allows. */
function limitConcurrency(graph: Graph, of: (service: Service) => Size): void {
  const workers = graph.withRole('worker');
  const total = (cap: number): number =>
    workers.reduce((sum, one) => sum + of(one).instances * Math.min(cap, concurrencyOf(of(one))), 0);
  const cap = [MAX_CONCURRENCY, 1_000, 100].find((one) => total(one) <= MAX_TOTAL_CONCURRENCY) ?? 10;
  for (const worker of workers.filter((one) => (of(one).slots ?? 0) > cap)) {
    of(worker).slots = cap;
    graph.warn(`The concurrency of ${worker.name} is reduced to ${cap}, to fit the limits of a design.`);
  }
}

/** Gives each consumer of a log a thread for each core, and the log a partition for each thread of its largest group. */
function partitionLogs(graph: Graph, sizes: Map<Service, Size>): void {
  for (const worker of graph.withRole('worker')) {
    const log = worker.queue?.isLog === true ? sizes.get(worker.queue) : undefined;
    if (log === undefined) continue;
    const size = sizes.get(worker) as Size;
    const instances = Math.min(size.instances, MAX_PARTITIONS);
    const cores = Math.min(size.cores, Math.floor(MAX_PARTITIONS / instances));
    sizes.set(worker, { ...size, instances, cores, slots: cores });
    log.partitions = Math.max(log.partitions ?? 1, instances * cores);
  }
}

export const concurrencyOf = ({ slots, cores }: Size): number => slots ?? 2 * cores + 2;

function calleesFirst(
  services: readonly Service[],
  successorsOf: (service: Service) => readonly Service[],
): readonly Service[] {
  const order = new Set<Service>();
  const visit = (service: Service): void => {
    if (order.has(service)) return;
    for (const next of successorsOf(service)) visit(next);
    order.add(service);
  };
  for (const service of services) visit(service);
  return [...order];
}

const mostInstances = ({ nodes, workload }: Service): number => Math.max(nodes, workload.runtime.autoscaler?.max ?? 1);

/** Returns the largest number of instances for each component with which the design runs quickly. */
function instanceCap(graph: Graph): number {
  const fits = (cap: number): boolean => {
    const count = (service: Service): number => Math.min(cap, mostInstances(service));
    const sum = (services: readonly Service[], each: (one: Service) => number): number =>
      services.reduce((total, one) => total + each(one), 0);
    return (
      sum(graph.services, count) <= MAX_NODES &&
      sum(graph.services, (one) => count(one) * sum(calleesOf(one), count)) <= MAX_LINKS
    );
  };
  const cap = [1_000, 300, 100, 30, 10, 3].find(fits) ?? 1;
  const reduced = graph.services.filter((one) => mostInstances(one) > cap);
  if (reduced.length > 0)
    graph.warn(
      `To keep the run short, these have at most ${cap} instances: ${formatList(reduced.map(({ name }) => name))}.`,
    );
  return cap;
}

const clamp = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value));

/** A core cannot be divided, so an instance with half a core gets one core and twice the service time. */
function initialSize(service: Service, cap: number, routing: Routing): Size {
  const { cpuLimit, cpuRequest, autoscaler } = service.workload.runtime;
  const scaler = service.role === 'app' ? autoscaler : undefined;
  const given = cpuLimit ?? (scaler === undefined ? undefined : cpuRequest);
  const cpu = given === undefined ? undefined : clamp(given, 0.05, 256);
  const cores = cpu === undefined ? (isStore(service) ? 4 : 2) : Math.ceil(cpu);
  const targetCores = scaler && (scaler.cores ?? (scaler.utilisation ?? 1) * (cpuRequest ?? cpu ?? cores));
  const isReplicated = !servesRequests(service) && service.role !== 'worker' && service.role !== 'pooler';
  const work = service.role === 'worker' ? 10 : service.role === 'app' ? 2 : isStore(service) ? 1 : 0.2;
  return {
    instances: isReplicated
      ? 1
      : Math.min(cap, clamp(service.nodes, autoscaler?.min ?? 1, autoscaler?.max ?? Infinity)),
    maxInstances: Math.min(cap, scaler?.max ?? service.nodes),
    cores,
    cpu,
    cpuTarget: targetCores && clamp(Math.round((100 * targetCores) / (cpu ?? cores)), 1, 100) / 100,
    slots: (service.concurrency ?? service.pool)?.value,
    serviceTime: (work * cores) / (cpu ?? cores),
    shares: new Map(),
    routes: routing.routesOf(service),
    rate: 0,
    slowest: 0,
    mean: 0,
  };
}

/** Sets the share of each call, and returns the mean number of calls that one request causes. */
function assignShares(
  service: Service,
  next: readonly Service[],
  { shares, routes }: Size,
  fanOut: ReadonlyMap<Service, number>,
): number {
  const isChoice = (one: Service): boolean =>
    service.balances !== undefined || (service.role === 'broker' && service.isLog !== true) || routes.has(one);
  // A backup takes no load from the other backends, and is sized like one of them.
  const choices = next.filter((one) => isChoice(one) && service.calls.get(one)?.isBackup !== true).length || 1;
  const natural = (one: Service): number => (isChoice(one) ? 1 / choices : 1);
  const total = (shareOf: (one: Service) => number): number =>
    next.reduce((sum, one) => sum + shareOf(one) * (fanOut.get(one) ?? 1), 1);
  const scale = service.role === 'proxy' || total(natural) <= MAX_FAN_OUT ? 1 : MAX_FAN_OUT / 2 / total(natural);
  for (const one of next)
    shares.set(one, isChoice(one) ? natural(one) : Math.max(0.0001, Number(scale.toPrecision(2))));
  return total((one) => shares.get(one) ?? 1);
}

/** Sets the rate of each service for one request per second from each client group. `order` has callers first. */
function assignRates(graph: Graph, order: readonly Service[], routing: Routing, of: (service: Service) => Size): void {
  const byEndpoint = new Map(order.map((one) => [one, new Map<string, number>()]));
  const add = (to: Service, endpoint: string, rate: number): void => {
    const rates = byEndpoint.get(to) as Map<string, number>;
    const named = to.role === 'worker' ? (routing.endpointsFrom(to)[0] ?? '') : endpoint;
    rates.set(named, (rates.get(named) ?? 0) + rate);
    of(to).rate += rate;
  };
  for (const entry of graph.entries.keys()) {
    const endpoints = routing.endpointsFrom(entry);
    if (endpoints.length === 0) add(entry, '', 1);
    for (const endpoint of endpoints) add(entry, endpoint, 1 / endpoints.length);
  }
  for (const [service, rates] of byEndpoint)
    for (const [next, share] of of(service).shares) {
      const selecting = of(service).routes.get(next);
      for (const endpoint of selecting ?? rates.keys())
        add(next, endpoint, (rates.get(endpoint) ?? 0) * (selecting === undefined ? share : 1));
    }
}

/** Calculates the mean and variance of each response time, and allows ten standard deviations. */
function boundLatencies(order: readonly Service[], of: (service: Service) => Size): void {
  const moments = new Map<Service, readonly [mean: number, variance: number]>();
  for (const service of order) {
    const size = of(service);
    const own = size.serviceTime / (1 - MAX_UTILISATION) + ROUND_TRIP;
    let mean = own;
    let variance = own * own;
    let slowestCallee = 0;
    for (const callee of calleesOf(service)) {
      const [calleeMean, calleeVariance] = moments.get(callee) ?? [0, 0];
      const share = size.shares.get(callee) ?? 1;
      mean += share * calleeMean;
      variance += share * calleeVariance + share * (1 - share) * calleeMean * calleeMean;
      slowestCallee = Math.max(slowestCallee, of(callee).slowest);
    }
    moments.set(service, [mean, variance]);
    size.mean = mean;
    size.slowest = Math.max(slowestCallee, mean + 10 * Math.sqrt(variance));
  }
}

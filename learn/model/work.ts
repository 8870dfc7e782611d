/** Learns the capacity of a component, and the work, errors and calls of its endpoints. */
import { scaledDistribution } from '../../design/index.ts';
import type { Capacity, EndpointWork, FittedTime, Job } from '../base/estimate.ts';
import { countOf } from '../base/collections.ts';
import { roundingOf } from '../traces/clocks.ts';
import { calleeOf, endOf, lastAttempt, startOf, type Attempt, type Request } from '../traces/request.ts';
import { callsOf, delayOf, networkTimes, type CallContext } from './calls.ts';
import type { LearnedComponent, LearnedEndpoint } from './design.ts';
import { unionOf, type Interval } from './intervals.ts';
import { recordedOf, type NamedComponent, type NamedEndpoint } from './layout.ts';
import { queuedJobs } from './queueing.ts';
import { capacityWithThreads, type StatedOptions } from './threads.ts';

export interface WorkContext extends CallContext {
  /** The spans of instrumented clients, by their request. */
  readonly clientSpans: ReadonlyMap<Request, Attempt>;
}

function jobOf({ instance, start, end, delay, gap, calls }: Request, endpoint: string): Job {
  const awaited = calls
    .filter(({ isAsync }) => !isAsync)
    .map((call) => {
      const during: Interval = [Math.max(start, startOf(call)), Math.min(end, endOf(call))];
      return { callee: calleeOf(call).service, during };
    });
  const waits = unionOf(awaited.map(({ during }) => during));
  return { instance, endpoint, start, end, delay, gap, waits, calls: awaited };
}

/** Estimates the capacity, and adds to `queued` the requests that found it exhausted. */
export function capacityOf(
  { endpoints, type, component }: NamedComponent,
  options: StatedOptions,
  queued: Set<Request>,
): Capacity {
  const requests = endpoints.flatMap((one) => recordedOf(one.requests));
  const jobs = endpoints.flatMap((one) => recordedOf(one.requests).map((request) => jobOf(request, one.name)));
  const resolution = Math.max(options.resolution, roundingOf(jobs));
  const capacity = capacityWithThreads(jobs, type, {
    ...options,
    resolution,
    isExternal: component.role === 'external',
  });
  const late = type === 'workers' ? undefined : queuedJobs(jobs, capacity);
  for (const [i, job] of jobs.entries()) if (late?.has(job) === true) queued.add(requests[i] as Request);
  return capacity;
}

/** Returns the fraction of the requests that failed although all the calls that they depend on succeeded. */
function ownErrorRate({ requests, steps }: NamedEndpoint): number {
  const required = new Set(steps.flatMap(({ calls, isAsync, isOptional }) => (isAsync || isOptional ? [] : calls)));
  const errors = countOf(
    requests,
    ({ isError, calls }) => isError && !calls.some((call) => required.has(call) && lastAttempt(call).isError),
  );
  // A simulated request fails before its calls, so an endpoint that always failed would make none.
  return errors / (requests.length + Number(errors === requests.length && steps.length > 0));
}

/** Clients have no `network delay`, so the time that their spans show outside the callee becomes its `latency`. */
function latencyOf(
  { requests }: NamedEndpoint,
  own: FittedTime | undefined,
  context: WorkContext,
): FittedTime | undefined {
  const attempts = requests.flatMap((request) => context.clientSpans.get(request) ?? []);
  const network = attempts.length > requests.length / 2 ? delayOf(networkTimes(attempts, context.queued)) : undefined;
  if (own === undefined || network === undefined) return own ?? network;
  const larger = own.mean > network.mean ? own : network;
  const mean = own.mean + network.mean;
  return { ...larger, mean, text: scaledDistribution(larger.text, mean / larger.mean) };
}

function noteOf({ component: { role, system, lap, service }, type }: NamedComponent): string | undefined {
  if (lap > 0) return `The requests that return to ${service} in a cycle.`;
  if (role !== 'external') return undefined;
  const reason =
    type === 'server' && system !== undefined ? ' A server gives each operation its own time and errors.' : '';
  return `Learned from the spans of its callers${system === undefined ? '' : ` (${system})`}, so its times include the network.${reason}`;
}

export function learnComponent(named: NamedComponent, capacity: Capacity, context: WorkContext): LearnedComponent {
  const { name, type, address, component } = named;
  const endpoints = named.endpoints.map((endpoint): LearnedEndpoint => {
    const { serviceTime, latency } = capacity.endpoints.get(endpoint.name) as EndpointWork;
    return {
      name: endpoint.name,
      description: endpoint.description,
      serviceTime,
      latency: type === 'server' ? latencyOf(endpoint, latency, context) : latency,
      errorRate: ownErrorRate(endpoint),
      calls: callsOf(named, endpoint, context),
    };
  });
  const queue = type === 'workers' ? address : undefined;
  const hitRate = context.layout.caches.hitRates.get(component);
  const isQueueShared = context.layout.sharedQueues.has(component);
  return { name, type, note: noteOf(named), capacity, endpoints, queue, isQueueShared, hitRate };
}

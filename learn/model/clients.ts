/** Learns the client groups, and summarises what was recorded for them, their endpoints and the components. */
import type { Micros } from '../../sim/index.ts';
import { countOf, largestGroups, quantilesOf, sumOf } from '../base/collections.ts';
import { durationOf, endOf, lastAttempt, startOf, type Entry, type Request } from '../traces/request.ts';
import type { CallContext } from './calls.ts';
import type { Topology } from './components.ts';
import type { LearnedClients, Measurement } from './design.ts';
import { recordedOf, type Layout, type NamedComponent } from './layout.ts';
import type { Load } from './load.ts';
import type { Policy } from './policies.ts';

const NO_POLICY: Policy = { timeout: undefined, retries: 0, backoff: 0 };

/** A request as its caller saw it, and the number of requests that it stands for. */
interface Observation {
  readonly time: Micros;
  readonly isError: boolean;
  readonly weight: number;
}

const weightOf = (items: readonly { readonly weight: number }[]): number => sumOf(items, ({ weight }) => weight);

const observed = ({ request, call, weight }: Entry): Observation =>
  call === undefined
    ? { time: durationOf(request), isError: request.isError, weight }
    : { time: endOf(call) - startOf(call), isError: lastAttempt(call).isError, weight };

export function learnClients(
  topology: Topology,
  load: Load,
  { layout, routing, queued }: CallContext,
): { readonly clients: readonly LearnedClients[]; readonly recorded: readonly Measurement[] } {
  const { entries, operationOf } = topology;
  const unitRate = load.perSecond / weightOf(entries);
  const measure = (name: string, observations: readonly Observation[]): Measurement => {
    // As in a run, latency is that of the successful requests.
    const successful = observations.filter(({ isError }) => !isError);
    const at = quantilesOf((successful.length > 0 ? successful : observations).map(({ time }) => time));
    const errorRate = countOf(observations, ({ isError }) => isError) / observations.length;
    const perSecond = unitRate * weightOf(observations);
    return { name, perSecond, requests: observations.length, p50: at(0.5), p95: at(0.95), p99: at(0.99), errorRate };
  };
  const calleeOf = ({ request }: Entry): NamedComponent =>
    layout.components.get(operationOf(request).component) as NamedComponent;
  const byCallee = largestGroups(entries, calleeOf);
  const recorded: Measurement[] = [];
  const clients = byCallee.flatMap(([callee, all], i) => {
    const groups = Map.groupBy(all, ({ request }) => layout.access.publishes.has(operationOf(request)));
    return [...groups]
      .sort(([a], [b]) => Number(a) - Number(b))
      .map(([sendsWrites, group]): LearnedClients => {
        const noun = sendsWrites && groups.size > 1 ? 'writers' : callee.type === 'workers' ? 'producers' : 'users';
        const name = layout.newName(i === 0 ? noun : `${callee.address} ${noun}`);
        if (callee.type !== 'workers') recorded.push(measure(name, group.map(observed)));
        const byEndpoint = largestGroups(group, ({ request }) => layout.endpointOf(request).name);
        const mix = byEndpoint.map(([endpoint, some]) => [endpoint, weightOf(some) / weightOf(group)] as const);
        const policies = [...new Set(group.map(({ request }) => operationOf(request)))].map(
          (operation) => layout.clientPolicies.get(operation) ?? NO_POLICY,
        );
        const policy = policies.find(({ timeout }) => timeout === undefined) ?? (policies[0] as Policy);
        const rates = load.ratesOf(group);
        const isRandom = routing.isRandom(undefined, callee.component);
        return {
          name,
          to: callee.address,
          policy,
          isRandom,
          rates,
          sendsWrites,
          mix: callee.endpoints.length > 1 ? mix : [],
        };
      });
  });
  const observations = observationsOf(topology, layout, queued);
  const seen = (requests: readonly Request[]): Observation[] =>
    requests.flatMap((request) => (observations.has(request) ? [observations.get(request) as Observation] : []));
  const entered = new Set(entries.map(({ request }) => layout.endpointOf(request)));
  for (const { name, type, endpoints } of layout.components.values()) {
    const all = endpoints.flatMap(({ requests }) => requests);
    const jobs = recordedOf(all).map((request) =>
      observed({ request, call: undefined, weight: observations.get(request)?.weight ?? 1 }),
    );
    recorded.push(measure(name, type === 'workers' ? jobs : seen(all)));
    for (const endpoint of endpoints.length > 1 ? endpoints.filter((one) => entered.has(one)) : [])
      recorded.push(measure(`${name}.${endpoint.name}`, seen(endpoint.requests)));
  }
  return { clients, recorded: recorded.filter(({ requests }) => requests > 0) };
}

/**
 * Returns each request as a run measures it: with its queueing, but without the `network delay` of its call. A run
 * does not measure the fills of a cache.
 */
function observationsOf(
  { entries, targetOf, operationOf }: Topology,
  { caches }: Layout,
  queued: ReadonlySet<Request>,
): ReadonlyMap<Request, Observation> {
  const observations = new Map<Request, Observation>();
  for (const entry of entries) {
    if (entry.call === undefined) observations.set(entry.request, observed(entry));
    for (const one of entry.call?.attempts ?? [])
      observations.set(one.callee, { time: durationOf(one), isError: one.isError, weight: entry.weight });
  }
  for (const [request, { weight }] of observations) {
    const fill = caches.sites.get(operationOf(request))?.fill;
    for (const { callee, isError } of request.calls.flatMap((call) => (targetOf(call) === fill ? [] : call.attempts))) {
      const time = durationOf(callee) + (queued.has(callee) ? (callee.delay ?? 0) : 0);
      observations.set(callee, { time, isError, weight });
    }
  }
  return observations;
}

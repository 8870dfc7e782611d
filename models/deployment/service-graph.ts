/**
 * Service graphs: builds a system of microservices from a short description of their calls.
 *
 * ```ts
 * serviceGraph(world, {
 *   gateway: { threads: 50, calls: ['catalogue', { to: 'reviews', optional: true, timeout: '200ms' }], parallel: true },
 *   catalogue: { replicas: 3, serviceTime: '4ms', calls: ['database'] },
 *   reviews: { threads: 20, serviceTime: '10ms' },
 *   database: { servers: 8, serviceTime: exponential({ mean: '2ms' }) },
 * });
 * ```
 *
 * Each service is one or more `server` nodes, with workers, threads, a queue discipline and admission control. A
 * synchronous call makes the caller wait, holding its thread if it has threads. An asynchronous call does not affect
 * the request. A call goes to one replica in turn, or to all of them (scatter-gather, where the slowest counts). Cycles
 * are not allowed, because a request could wait for itself.
 *
 * Simple availability needs no simulation: with k dependencies that each have availability a, it is a^k if all are
 * needed, and 1 − (1 − a)^k if any one is enough. Graphs are simulated to study overload, which spreads upstream
 * through blocked threads (cascading failure).
 */
import {
  ConfigError,
  checkOptions,
  nearest,
  oneOf,
  wholeNumber,
  byName,
  type OptionFields,
  type NodeRef,
  type WorldBuilder,
} from '../../sim/internal.ts';
import { PROPAGATIONS } from '../server/call-options.ts';
import { SERVER_OPTIONS, type DownstreamCall, type ServerOptions } from '../server/server-options.ts';
import { serverNode } from '../server/server.ts';
import type { ServiceProtocol } from '../base/service-protocol.ts';

/** A call from one service to another. */
export interface ServiceCall extends Omit<
  DownstreamCall,
  'target' | 'message' | 'payload' | 'pool' | 'holding' | 'fallback' | 'group'
> {
  /** The name of the service to call. */
  readonly to: string;
  /**
   * Whether to call `one` replica in turn, or `each` replica (scatter-gather).
   * @defaultValue `'one'`
   */
  readonly replicas?: 'one' | 'each';
  /**
   * The number of times that each request makes this call, at least 1.
   * @defaultValue `1`
   */
  readonly times?: number;
}

export interface Service extends Omit<ServerOptions, 'calls'> {
  /**
   * The number of nodes, at least 1. A single node has the service's name, and several are numbered.
   * @defaultValue `1`
   */
  readonly replicas?: number;
  /**
   * The services that each request calls, as names or call options. They are called in order unless `parallel` is set.
   */
  readonly calls?: readonly (string | ServiceCall)[];
}

const SERVICE_OPTIONS: OptionFields<Service> = { ...SERVER_OPTIONS, replicas: true, calls: true };
const SERVICE_CALL: OptionFields<ServiceCall> = {
  to: 'the name of a service',
  replicas: true,
  times: true,
  timeout: true,
  retry: true,
  optional: true,
  expects: true,
  reads: true,
  update: true,
  conflictRetry: true,
  policies: true,
  propagates: true,
  cancels: true,
  async: true,
  parallel: true,
  networkDelay: true,
  share: true,
  only: true,
  cached: true,
  cachePrefix: true,
  routing: true,
};

/** Maps service names to their definitions. */
export type ServiceGraph = Readonly<Record<string, Service>>;

/** Maps service names to their nodes. */
export type ServiceNodes<G extends ServiceGraph> = { readonly [name in keyof G]: readonly NodeRef<ServiceProtocol>[] };

/**
 * Creates the nodes of a microservice call graph, for studying overload and cascading failure. A service's role
 * defaults to its name.
 * @throws ConfigError with the service's name if the graph is invalid.
 */
export function serviceGraph<const G extends ServiceGraph>(
  world: Pick<WorldBuilder, 'refs' | 'ref' | 'node'>,
  graph: G,
): ServiceNodes<G> {
  checkGraph(graph);
  const nodes: Record<string, readonly NodeRef<ServiceProtocol>[]> = byName();
  for (const [name, { replicas = 1 }] of Object.entries(graph)) {
    nodes[name] = replicas === 1 ? [world.ref<ServiceProtocol>(name)] : world.refs<ServiceProtocol>(name, replicas);
  }
  for (const [name, { replicas: _, calls = [], ...options }] of Object.entries(graph)) {
    const made = calls.flatMap((call) => downstream(typeof call === 'string' ? { to: call } : call, nodes));
    const node = serverNode({ role: name, ...options, calls: made });
    for (const ref of nodes[name] ?? []) world.node(ref, { ...node, component: { name } });
  }
  return nodes as ServiceNodes<G>;
}

function downstream(
  { to, replicas = 'one', times = 1, ...call }: ServiceCall,
  nodes: Readonly<Record<string, readonly NodeRef[]>>,
): readonly DownstreamCall[] {
  const targets = nodes[to] as readonly NodeRef[];
  const one = targets.length === 1 ? (targets[0] as NodeRef) : targets;
  const calls = replicas === 'each' ? targets.map((target) => ({ ...call, target })) : [{ ...call, target: one }];
  return Array.from({ length: times }, () => calls).flat();
}

/** @throws ConfigError if the graph has an unknown service, an invalid count or a cycle. */
function checkGraph(graph: ServiceGraph): void {
  const names = Object.keys(graph);
  const callees = new Map<string, readonly string[]>();
  for (const [name, service] of Object.entries(graph)) {
    checkOptions(service, SERVICE_OPTIONS, `services.${name}`);
    const { replicas = 1, calls = [] } = service;
    wholeNumber(replicas, `services.${name}.replicas`);
    if (!Array.isArray(calls))
      throw new ConfigError(`services.${name}.calls`, calls, 'a list of service names or calls');
    for (const [i, call] of (calls as NonNullable<Service['calls']>).entries()) {
      const where = `services.${name}.calls[${i}]`;
      if (typeof call === 'object' && call !== null) checkOptions(call, SERVICE_CALL, where);
      const {
        to,
        times = 1,
        replicas: which,
        propagates,
      }: ServiceCall = typeof call === 'string' ? { to: call } : call;
      wholeNumber(times, `${where}.times`);
      if (which !== undefined) oneOf(which, ['one', 'each'], `${where}.replicas`);
      if (propagates !== undefined) oneOf(propagates, PROPAGATIONS, `${where}.propagates`);
      if (typeof to !== 'string') throw new ConfigError(where, call, 'a service name, or a call with a `to` field');
      if (names.includes(to)) continue;
      const near = nearest(to, names);
      const hint = near === undefined ? '' : ` (did you mean ${near}?)`;
      throw new ConfigError(where, to, `the name of a service: ${names.join(', ')}${hint}`);
    }
    callees.set(
      name,
      calls.map((call) => (typeof call === 'string' ? call : call.to)),
    );
  }
  const done = new Set<string>();
  const visit = (name: string, above: readonly string[]): void => {
    if (above.includes(name)) throw new ConfigError('services', [...above, name].join(' → '), 'a graph without cycles');
    if (done.has(name)) return;
    for (const callee of callees.get(name) ?? []) visit(callee, [...above, name]);
    done.add(name);
  };
  for (const name of names) visit(name, []);
}

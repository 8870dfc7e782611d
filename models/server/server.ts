/**
 * A server: requests queue for a pool of workers, take a service time, and may make downstream calls.
 *
 * With Poisson arrivals and exponential service times it is an M/M/c/K queue, with c workers and K − c queue slots. The
 * default discipline is FIFO. Under overload, a FIFO queue fills with requests whose callers have already timed out,
 * and all the work is wasted. The server can therefore shed load. `maxInFlight` rejects requests on arrival, and
 * `maxQueueTime` rejects those that have waited too long. The latter needs no tuning to the load, and is the measure
 * that Nichols and Jacobson's CoDel also uses.
 *
 * A request that carries `within` (its caller's remaining time) leaves the queue when that has elapsed. This is
 * deadline propagation as in gRPC. It sends durations instead of timestamps, so clocks need not agree.
 *
 * Rejections are definite and cost no work. A crash loses the queue and the work in progress.
 */
import { checkOptions, defineModel, type Actor, type NodeOptions } from '../../sim/internal.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import type { ServiceProtocol } from '../base/service-protocol.ts';
import { RequestHandler } from './request-handler.ts';
import { cpuFor, SERVER_OPTIONS, type ServerOptions } from './server-options.ts';
import type { ServerState } from './server-state.ts';

export type { ServiceProtocol } from '../base/service-protocol.ts';

/** A server accepts `request` and `ask`. Only `ask` returns the downstream response to the caller. */
export interface ServerProtocol extends ServiceProtocol, ComponentProtocol {}

/**
 * Returns the node options for a server, including a CPU of the right size: `world.node('s1', serverNode({ servers: 2,
 * queue: 10, serviceTime: exponential({ mean: '10ms' }) }))`.
 * @throws ConfigError if an option is invalid.
 */
export function serverNode(
  options: ServerOptions = {},
): Pick<NodeOptions<ServerState, ServerProtocol>, 'actor' | 'cpu'> {
  checkOptions(options, SERVER_OPTIONS, 'server');
  return { actor: server(options), cpu: cpuFor(options) };
}

/**
 * Creates a server with workers, downstream calls and a queue that can be bounded for backpressure and load shedding.
 * Use `serverNode` to also size its CPU. Counters: `served`, `failed`, `shed`, `expired`, `cancelled`, `async-failed`.
 * @throws ConfigError if an option is invalid.
 */
export function server(options: ServerOptions = {}): Actor<ServerState, ServerProtocol> {
  checkOptions(options, SERVER_OPTIONS, 'server');
  const handler = new RequestHandler(options);
  return defineModel<ServerState, ServerProtocol>({
    role: options.role ?? 'server',
    init: (ctx) => handler.initial(ctx.clock.monotonic),
    on: {
      health: () => ({ ok: true }),
      ...(options.cancellable === true && { cancel: (state, { id }, ctx) => handler.queue.cancel(state, id, ctx) }),
    },
    flows: { request: (payload, ctx) => handler.request(payload, false, ctx) },
    optionalFlows: { ask: (payload, ctx) => handler.request(payload, true, ctx) },
    phase: (state) => (state.inFlight > 0 ? 'serving' : 'idle'),
  });
}

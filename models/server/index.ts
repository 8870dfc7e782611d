/**
 * A server with workers, a queue, ten queue disciplines, load shedding, deadline propagation and downstream calls. For
 * Poisson arrivals and exponential service times, it is an M/M/c/K queue. A rejection is definite and costs no work.
 *
 * The models follow CoDel (RFC 8289), Maurer's "Fail at Scale" (2015), deficit round robin (1995), start-time fair
 * queueing (1996) and Gunther's Universal Scalability Law (2008). A crash loses the queue and all work in progress.
 * @module orrery/models/server
 */
export type { CallFilter } from './call-filter.ts';
export type { DequeueResult, QueueDiscipline, QueuedRequest } from './discipline.ts';
export { adaptiveLifo, type AdaptiveLifoOptions } from './adaptive-lifo.ts';
export { byPriority, type ByPriorityOptions } from './by-priority.ts';
export { codel, type CodelOptions, type CodelState } from './codel.ts';
export { controlledDelay, type ControlledDelayOptions, type ControlledDelayState } from './controlled-delay.ts';
export {
  deficitRoundRobin,
  type DeficitRoundRobinOptions,
  type DeficitRoundRobinState,
} from './deficit-round-robin.ts';
export { earliestDeadlineFirst } from './earliest-deadline-first.ts';
export { firstComeFirstServed } from './first-come-first-served.ts';
export type { FlowWeights } from './flow-weights.ts';
export { lastComeFirstServed } from './last-come-first-served.ts';
export { perPriority, type PriorityClass } from './per-priority.ts';
export { processorSharing } from './processor-sharing.ts';
export { startTimeFair, type StartTimeFairOptions, type StartTimeFairState } from './start-time-fair.ts';
export { relativeCapacity, type Scalability } from './scalability.ts';
export type { PoolOptions } from './call-options.ts';
export type { DownstreamCall, EndpointOptions, ServerOptions } from './server-options.ts';
export type { ServerState } from './server-state.ts';
export { server, serverNode } from './server.ts';
export type { ServiceProtocol, ServiceReply, ServiceRequest } from '../base/service-protocol.ts';
export { requestCalls } from './request-calls.ts';

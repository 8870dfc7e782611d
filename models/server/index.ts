/**
 * Servers with workers, a queue and a discipline for it.
 *
 * @module orrery/models/server
 */
export type { CallFilter } from './call-filter.ts';
export type { Next, QueueDiscipline, Waiting } from './discipline.ts';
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
export { processorSharing } from './processor-sharing.ts';
export { startTimeFair, type StartTimeFairOptions, type StartTimeFairState } from './start-time-fair.ts';
export { relativeCapacity, type Scalability } from './scalability.ts';
export type { DownstreamCall, ServerOptions } from './server-options.ts';
export type { ServerState } from './server-state.ts';
export { server, serverNode } from './server.ts';
export type { ServiceProtocol, ServiceReply, ServiceRequest } from '../base/service-protocol.ts';

/**
 * Clients and their workloads: arrivals, open and closed loops, recordings, skewed keys, retry budgets.
 *
 * @module orrery/models/client
 */
export type { AnyArrivals, ArrivalProcess, Arriving } from './arrivals.ts';
export { requestMix, type Asks, type RequestMixOptions } from './request-mix.ts';
export { bursts, type Phase } from './bursts.ts';
export type { ClientState, Intended } from './client-state.ts';
export {
  client,
  type ClientOptions,
  type Judgement,
  type NoMessages,
  type OperationSource,
  type RequestOf,
} from './client.ts';
export { kvOperations, type KvOperations, type KvOperationsOptions } from './kv-operations.ts';
export {
  diurnal,
  flashCrowd,
  ramp,
  steps,
  sumOf,
  type DiurnalOptions,
  type FlashCrowdOptions,
  type RatePoint,
  type RateShape,
} from './rate-shape.ts';
export { parseRecording, replayed, type Recorded, type ReplayOptions } from './trace-replay.ts';
export { retryBudget, type RetryBudget, type RetryBudgetOptions } from '../resilience/retry-budget.ts';
export type { Routing } from './routing.ts';
export { closedLoop, openLoop, type ClosedLoopOptions, type OpenLoopOptions, type Workload } from './workload.ts';
export { zipf, type Zipf } from './zipf.ts';
export * from './deprecated.ts';

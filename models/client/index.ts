/**
 * Clients and workloads for load generation: open and closed loops; steady, diurnal, bursty, stepped and recorded
 * arrivals; Zipf-distributed keys; and retry budgets.
 *
 * The models follow Schroeder et al. 2006 (open and closed loops), Fischer and Meier-Hellstern 1993 (bursts), Breslau
 * et al. 1999 (Zipf) and Finagle's RetryBudget. Each operation is invoked and completed exactly once in the history.
 * Latency counts from the intended start, which avoids coordinated omission.
 *
 * Finagle's retry budget deposits expire after ten seconds. Here, a cap limits what accumulates in quiet periods
 * instead.
 * @module orrery/models/client
 */
export type { AnyArrivals, ArrivalProcess, ArrivalContext } from './arrivals.ts';
export { requestMix, type RequestMix, type RequestMixOptions } from './request-mix.ts';
export { bursts, type Phase } from './bursts.ts';
export type { ClientState, ScheduledOperation } from './client-state.ts';
export {
  client,
  type ClientOptions,
  type OperationOutcome,
  type NoMessages,
  type OperationSource,
  type RequestOf,
} from './client.ts';
export { kvOperations, type KvOperations, type KvOperationsOptions } from './kv-operations.ts';
export {
  diurnal,
  flashCrowd,
  piecewise,
  ramp,
  steps,
  sumOf,
  type DiurnalOptions,
  type FlashCrowdOptions,
  type RatePiece,
  type RatePoint,
  type RateShape,
} from './rate-shape.ts';
export { parseRecording, replayTrace, type RecordedRequest, type ReplayOptions } from './trace-replay.ts';
export { retryBudget, type RetryBudget, type RetryBudgetOptions } from '../resilience/retry-budget.ts';
export type { RetryConcurrencyOptions } from '../resilience/retry-concurrency.ts';
export type { Routing } from './routing.ts';
export type { TargetLocator } from './target-locator.ts';
export { closedLoop, openLoop, type ClosedLoopOptions, type OpenLoopOptions, type Workload } from './workload.ts';
export { zipf, type Zipf } from './zipf.ts';

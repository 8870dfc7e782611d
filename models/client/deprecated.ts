/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `requestMix`. */
  requestMix as asks,
  /** @deprecated Use `RequestMixOptions`. */
  type RequestMixOptions as AsksOptions,
  /** @deprecated Use `RequestMix`. */
  type RequestMix as Asks,
} from './request-mix.ts';
export {
  /** @deprecated Use `replayTrace`. */
  replayTrace as replayed,
  /** @deprecated Use `RecordedRequest`. */
  type RecordedRequest as Recorded,
} from './trace-replay.ts';
export type {
  /** @deprecated Use `ArrivalContext`. */
  ArrivalContext as Arriving,
} from './arrivals.ts';
export type {
  /** @deprecated Use `ScheduledOperation`. */
  ScheduledOperation as Intended,
} from './client-state.ts';
export type {
  /** @deprecated Use `OperationOutcome`. */
  OperationOutcome as Judgement,
} from './client.ts';

/**
 * Stream processing with event time: tumbling, sliding and session windows, watermarks, allowed lateness, checkpoints
 * and pattern matching.
 *
 * A pipeline consists of `eventSource`, `windowWorker`, `resultSink` and `checkpointCoordinator` nodes. The windows and
 * `eventPattern` are also available as plain functions. `windowResults` computes the reference result in a batch, and
 * `windowsAddUp` checks a pipeline against it. The models follow the Dataflow model (Akidau et al. 2015), asynchronous
 * barrier snapshotting (Carbone et al. 2015), and Agrawal et al. 2008 for patterns.
 *
 * The final result of each window aggregates all events that arrived in time for it. With checkpoints, processing is
 * exactly-once across crashes of any node. There is one operator between the sources and the sink, and the number of
 * workers is fixed. A crashed worker rolls back alone, because sources are replayable.
 *
 * @module orrery/models/streaming
 */
export type { TimedEvent } from './timed-event.ts';
export {
  sessionWindows,
  slidingWindows,
  tumblingWindows,
  windowsAt,
  type TimeWindow,
  type Windowing,
} from './windowing.ts';
export {
  advanceWatermark,
  emptyWindows,
  addToWindows,
  type Aggregate,
  type KeyedWindows,
  type WindowUpdate,
  type WindowOutput,
  type WindowRule,
} from './keyed-windows.ts';
export { windowResults, type WindowResult } from './window-results.ts';
export { recordedEvents, type RecordedEvents, type RecordedEventsOptions } from './recorded-events.ts';
export { eventSource, type EventSourceOptions, type EventSourceState } from './event-source.ts';
export {
  checkpointCoordinator,
  type CheckpointCoordinatorOptions,
  type CheckpointCoordinatorState,
} from './checkpoint-coordinator.ts';
export { windowWorker, type WindowWorkerOptions, type WindowWorkerState } from './window-worker.ts';
export { resultSink, type ResultRow, type ResultSinkOptions, type ResultSinkState } from './result-sink.ts';
export type {
  WindowDelivery,
  EventSourceProtocol,
  MissedEvent,
  ResultSinkProtocol,
  StreamEntry,
} from './stream-protocol.ts';
export {
  eventPattern,
  matchPattern,
  emptyPatternState,
  addToPattern,
  type EventPattern,
  type EventPatternOptions,
  type PatternMatch,
  type PatternState,
  type PatternStep,
} from './event-pattern.ts';
export { windowsAddUp, type WindowsAddUpOptions } from './windows-add-up.ts';

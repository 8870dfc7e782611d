/** The messages between the sources, workers and sink of a stream. */
import type { Micros } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import type { WindowOutput } from './keyed-windows.ts';
import type { TimedEvent } from './timed-event.ts';

/**
 * An entry in a source's log: an event, a watermark or a barrier. A watermark states that no older events are expected
 * after it. A barrier ends the checkpoint with its number, which contains exactly the entries before it.
 */
export type StreamEntry =
  | { readonly kind: 'event'; readonly event: TimedEvent }
  | { readonly kind: 'watermark'; readonly time: Micros }
  | { readonly kind: 'barrier'; readonly checkpoint: number };

/** The messages of an event source. */
export interface EventSourceProtocol extends ComponentProtocol {
  /** Appends an event durably. Duplicates are detected by id. */
  record(event: TimedEvent): void;
  /** Returns up to `most` entries, starting at index `from`. */
  read(request: { readonly from: number; readonly most: number }): readonly StreamEntry[];
  /** Appends a barrier, unless one with this number or a higher one exists. Returns the highest barrier number. */
  barrier(request: { readonly checkpoint: number }): number;
}

/** An event that arrived too late for the window that begins at `start`. */
export interface MissedEvent {
  readonly id: string;
  readonly start: Micros;
}

/** A batch of results from a worker to the sink. */
export interface WindowDelivery {
  readonly worker: string;
  /**
   * The sequence number of the delivery. With checkpoints, it is the number of the checkpoint that the results belong
   * to.
   */
  readonly batch: number;
  /**
   * The incarnation of a worker that emits without waiting for checkpoints, because its batch numbers restart after a
   * crash.
   */
  readonly life?: string;
  readonly answers: readonly WindowOutput[];
  readonly missed: readonly MissedEvent[];
}

/** The messages of a result sink. */
export interface ResultSinkProtocol {
  /** Stores a batch of results durably. */
  deliver(delivery: WindowDelivery): void;
}

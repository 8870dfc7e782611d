/** What sources, workers and sink of a stream say to each other. */
import type { Micros } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import type { WindowAnswer } from './keyed-windows.ts';
import type { TimedEvent } from './timed-event.ts';

/**
 * What stands in the log of a source: events, and between them what holds for this place of it. A watermark says that nothing older is expected behind it. A
 * barrier belongs to the checkpoint of its number: what stands before it is in that checkpoint, and nothing else.
 */
export type StreamEntry =
  | { readonly kind: 'event'; readonly event: TimedEvent }
  | { readonly kind: 'watermark'; readonly time: Micros }
  | { readonly kind: 'barrier'; readonly checkpoint: number };

export interface EventSourceProtocol extends ComponentProtocol {
  /** An answer means that the source has it for good. An event that comes again is known by its id. */
  record(event: TimedEvent): void;
  /** At most `most` entries from place `from` on. */
  read(request: { readonly from: number; readonly most: number }): readonly StreamEntry[];
  /** Puts a barrier into the log, unless there is one with this number or a higher one. Returns the highest. */
  barrier(request: { readonly checkpoint: number }): number;
}

/** An event that came too late for the window that begins at `start`. */
export interface MissedEvent {
  readonly id: string;
  readonly start: Micros;
}

export interface WindowDelivery {
  readonly worker: string;
  /** Rises by 1. With checkpoints it is the number of the checkpoint that these answers belong to. */
  readonly batch: number;
  /** Of a worker that waits for no checkpoint: its life, since it begins to count anew in each. */
  readonly life?: string;
  readonly answers: readonly WindowAnswer[];
  readonly missed: readonly MissedEvent[];
}

export interface ResultSinkProtocol {
  /** An answer means that the sink has it for good. */
  deliver(delivery: WindowDelivery): void;
}

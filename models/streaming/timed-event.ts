import type { Micros } from '../../sim/index.ts';

/** An event in a stream. */
export interface TimedEvent {
  /** The unique id of the event. */
  readonly id: string;
  readonly key: string;
  /** The event time, which may be long before the event arrives. */
  readonly time: Micros;
  readonly value: number;
}

/** The validated options of a workload, with the times of its phases. */
import type { Micros } from '../../sim/index.ts';

export interface Plan {
  readonly kind: 'queue' | 'lock' | 'pubsub' | 'counter' | 'register';
  readonly delivery: 'best-effort' | 'at-most-once' | 'at-least-once' | 'exactly-once';
  readonly instances: number;
  readonly interval: Micros;
  readonly lease: Micros;
  readonly loadUntil: Micros;
  /** The end of the drain, when the final operations start. */
  readonly finalFrom: Micros;
  readonly finalUntil: Micros;
  readonly end: Micros;
}

/** The input of a `hold` operation whose `acquire` may have meant a refusal. */
export const NO_GRANT = 'acquire returned undefined';

/** How the default checks ask a process whether one of its timers limits a wait, and how a search learns of timers. */
import type { Micros, World } from '../../../sim/internal.ts';
import type { MachineServices } from './machine-services.ts';

export interface Wait {
  /** The microseconds since the wait began. */
  readonly age: number;
  /** The age of the connection, if its heartbeat would end the wait too. */
  readonly connectionAge?: number;
  /** The age of the first fault, if a backoff that began since then would end the wait too. */
  readonly faultAge?: number;
}

/** Whether a timer may still end a wait, or may have ended it already. */
export type TimeoutState = 'pending' | 'expired' | 'none' | 'unknown';

/** Reports the length of a timer or an expiry, so that a search can make a fault outlast it. */
export function noteTimer({ run, name }: MachineServices, length: Micros): void {
  const world = run as World;
  world.steps?.noteTimer(world.named(name), length);
}

/** Faults of what is released. */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { Targets, Timed } from './options.ts';
import { plan } from './plan.ts';

export interface BadVersionOptions extends Timed {
  /** The nodes that get it, in this order. */
  readonly nodes: Targets;
  /**
   * It is bad only while a node runs the version of this name, as `versionedServer` of `orrery/models` and other actors that call `ctx.runs` say. Default: the fault
   * brings its version along, and at its end all nodes have their good one back.
   */
  readonly version?: string;
  /** From one node to the next; the last must be hit before the end. Default 0: all at once. */
  readonly stagger?: Duration;
  /** How likely each request ends in an error, 0 to 1. Default 0. */
  readonly errors?: number;
  /** CPU work takes this many times as long: 0.001 to 1,000,000. Default 1. */
  readonly factor?: number;
  /** How long the process runs before it dies, at least 1 ms: `'200ms'` is a crash loop, `'10m'` a leak of memory. Default: it lives. */
  readonly diesAfter?: Duration;
  /** From its death to the restart, at least 1 ms. Default 1 s. */
  readonly down?: Duration;
}

/**
 * Runs a bad version of the program on some nodes, one after the other: `badVersion({ at: '5s', for: '20s', nodes: ['s1', 's2'], stagger: '2s', errors: 0.1 })`.
 *
 * Its errors come after the work: a request may have taken effect, and the caller does not know. The node looks healthy: messages that its actor names in `upkeep` (`health`,
 * unless it says otherwise) are answered as ever.
 */
export const badVersion = (fault: BadVersionOptions): FaultOf<'bad-version'> => plan('bad-version', fault);

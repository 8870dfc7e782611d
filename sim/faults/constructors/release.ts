/** Faults caused by deploying a bad release. */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { Targets, Timed } from './options.ts';
import { plan } from './plan.ts';

export interface BadVersionOptions extends Timed {
  /** The nodes that receive the bad version, in rollout order. */
  readonly nodes: Targets;
  /**
   * The name of the faulty version. The fault then affects a node only while it runs that version, as reported by
   * `versionedServer` from `orrery/models` or any actor that calls `ctx.runs`.
   * @defaultValue The fault deploys its own version, which is rolled back when the fault ends.
   */
  readonly version?: string;
  /**
   * The time between the rollout to one node and the next. The last node must be reached before the fault ends.
   * @defaultValue `0`, so all are affected together.
   */
  readonly stagger?: Duration;
  /**
   * The probability that each request ends in an error, from 0 to 1.
   * @defaultValue `0`
   */
  readonly errors?: number;
  /**
   * The factor by which CPU work takes longer: 0.001 to 1,000,000.
   * @defaultValue `1`
   */
  readonly factor?: number;
  /**
   * The time that the process runs before it crashes, at least 1 ms. For example, `'200ms'` models a crash loop and
   * `'10m'` a memory leak.
   * @defaultValue The process does not crash.
   */
  readonly diesAfter?: Duration;
  /**
   * The time from each crash to the restart, at least 1 ms.
   * @defaultValue `'1s'`
   */
  readonly down?: Duration;
}

/**
 * Rolls out a faulty release that returns errors, runs slowly or crashes: `badVersion({ at: '5s', for: '20s', nodes:
 * ['s1', 's2'], stagger: '2s', errors: 0.1 })`.
 *
 * Errors occur after the work is done, so a request may have taken effect without the caller knowing. The node still
 * looks healthy, because its actor's control messages (`health` by default) are handled normally.
 */
export const badVersion = (fault: BadVersionOptions): FaultOf<'bad-version'> => plan('bad-version', fault);

/** Process faults, which stop a node's process while its machine keeps running. */
import type { Duration } from '../../base/time.ts';
import type { FaultOf } from '../core/fault.ts';
import type { Instant, Targets, TimedOnNode } from './options.ts';
import { plan } from './plan.ts';

/**
 * Kills a node's process with SIGKILL: `kill({ node: api, at: '4s', for: '1s' })`.
 *
 * Unlike in `crash`, the machine keeps running. Unsynced writes survive in the page cache, and peers learn at once that
 * their connections have ended. After `for`, the process starts again, which takes the node's `bootTime`. Without
 * `for`, it stays down until a `restart`.
 */
export const kill = (fault: TimedOnNode): FaultOf<'kill'> => plan('kill', fault);

export interface TerminateOptions extends TimedOnNode {
  /**
   * The time from SIGTERM to SIGKILL.
   * @defaultValue `'30s'`
   */
  readonly grace?: Duration;
}

/**
 * Stops a node's process as Kubernetes and systemd do: `terminate({ node: api, at: '4s', for: '1s', grace: '10s' })`.
 *
 * The process gets SIGTERM, and is killed as in `kill` if it still runs after `grace`. A process without a signal
 * handler ends at once. It starts again when it has ended and `for` has elapsed.
 */
export const terminate = (fault: TerminateOptions): FaultOf<'terminate'> => plan('terminate', fault);

export interface RollingRestartOptions extends Instant {
  /** The nodes, in the order in which they restart. */
  readonly nodes: Targets;
  /**
   * The time from one node's SIGTERM to the next node's.
   * @defaultValue `'1s'`
   */
  readonly stagger?: Duration;
  /**
   * The time from SIGTERM to SIGKILL.
   * @defaultValue `'30s'`
   */
  readonly grace?: Duration;
}

/**
 * Restarts processes one after the other, as a deployment does: `rollingRestart({ nodes: [a, b], at: '4s' })`. Each is
 * stopped as in `terminate`, and starts again as soon as it has ended. The fault counts as healed at the last SIGTERM.
 */
export const rollingRestart = (fault: RollingRestartOptions): FaultOf<'rolling-restart'> =>
  plan('rolling-restart', fault);

export interface FailoverFaultOptions extends TimedOnNode {
  /**
   * The fault that stops the primary. Its connections hang in a `crash` or a `pause`, and `terminate` closes them.
   * @defaultValue `'crash'`
   */
  readonly mode?: 'crash' | 'terminate' | 'pause';
}

/**
 * Stops the current primary of a service and promotes its standby: `failover({ node: db, at: '4s', for: '1s' })`.
 *
 * `node` is a service such as `postgres({ standby: true })`. After `for`, the old primary returns as the standby. If the
 * standby is down, the primary only stops. In `redis({ replicas: 1 })`, the Sentinels must notice the failure and promote
 * a replica. With `stays`, the fault has no effect if the service is not ready to fail over.
 */
export const failover = (fault: FailoverFaultOptions): FaultOf<'failover'> => plan('failover', fault);

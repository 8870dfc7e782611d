/** The data types of process faults. The constructor with the same name as each kind documents its behaviour. */
import type { Micros } from '../../base/time.ts';
import type { Lasting, Momentary, OnNode } from './timing.ts';

/** The data of a `kill` fault. */
export type KillFault = Lasting & OnNode & { readonly kind: 'kill' };

/** The data of a `terminate` fault. */
export type TerminateFault = Lasting &
  OnNode & {
    readonly kind: 'terminate';
    /** The time from SIGTERM to SIGKILL. */
    readonly grace: Micros;
  };

/** The data of a `rollingRestart` fault. */
export type RollingRestartFault = Momentary & {
  readonly kind: 'rolling-restart';
  /** The nodes, in the order in which they restart. */
  readonly nodes: readonly string[];
  /** The time from one node's SIGTERM to the next node's. */
  readonly stagger: Micros;
  /** The time from SIGTERM to SIGKILL. */
  readonly grace: Micros;
};

/** The data of a `failover` fault. */
export type FailoverFault = Lasting &
  OnNode & {
    readonly kind: 'failover';
    /** How the primary stops. */
    readonly mode: 'crash' | 'terminate' | 'pause';
  };

export type ProcessFault = FailoverFault | KillFault | TerminateFault | RollingRestartFault;

/** The data types of node faults. The constructor with the same name as each kind documents its behaviour. */
import type { Micros } from '../../base/time.ts';
import type { DistributionSpec } from '../../random/distribution-spec.ts';
import type { Lasting, Momentary, OnNode } from './timing.ts';

/** The data of a `crash` fault. */
export type CrashFault = Lasting &
  OnNode & {
    readonly kind: 'crash';
    /** If false, the node stays down after `for` has elapsed. */
    readonly restart?: boolean | undefined;
  };

/** The data of a `restart` fault. */
export type RestartFault = Momentary & OnNode & { readonly kind: 'restart' };

/** The data of a `wipe` fault. */
export type WipeFault = Lasting & OnNode & { readonly kind: 'wipe' };

/** The data of a `crashLoop` fault. */
export type CrashLoopFault = Lasting &
  OnNode & {
    readonly kind: 'crash-loop';
    /** The time from one crash to the next. */
    readonly every: Micros;
    /** The time from each crash to the restart. */
    readonly down: Micros;
  };

/** The data of a `pause` fault. */
export type PauseFault = Lasting & OnNode & { readonly kind: 'pause' };

/** The data of a `stall` fault. */
export type StallFault = Lasting & OnNode & { readonly kind: 'stall' };

/** The data of a `slow` fault. */
export type SlowFault = Lasting &
  OnNode & {
    readonly kind: 'slow';
    /** The factor by which CPU work takes longer. */
    readonly factor?: number | undefined;
    /** The time that each arriving message waits before it is handled. */
    readonly delay?: DistributionSpec | undefined;
  };

/** The data of a `destroy` fault. */
export type DestroyFault = Momentary & OnNode & { readonly kind: 'destroy' };

export type NodeFault =
  | CrashFault
  | RestartFault
  | CrashLoopFault
  | WipeFault
  | PauseFault
  | StallFault
  | SlowFault
  | DestroyFault;

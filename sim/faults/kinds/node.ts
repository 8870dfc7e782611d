/** Faults of nodes, as data. What each does is said at its constructor, which has the name of the kind. */
import type { Micros } from '../../base/time.ts';
import type { DistributionSpec } from '../../random/distribution-spec.ts';
import type { Lasting, Momentary, OnNode } from './timing.ts';

/** Made by `crash`. */
export type CrashFault = Lasting &
  OnNode & {
    readonly kind: 'crash';
    /** False: the node stays down when `for` is over. */
    readonly restart?: boolean | undefined;
  };

/** Made by `restart`. */
export type RestartFault = Momentary & OnNode & { readonly kind: 'restart' };

/** Made by `wipe`. */
export type WipeFault = Lasting & OnNode & { readonly kind: 'wipe' };

/** Made by `crashLoop`. */
export type CrashLoopFault = Lasting &
  OnNode & {
    readonly kind: 'crash-loop';
    /** From one crash to the next. */
    readonly every: Micros;
    /** From a crash to the restart. */
    readonly down: Micros;
  };

/** Made by `pause`. */
export type PauseFault = Lasting & OnNode & { readonly kind: 'pause' };

/** Made by `stall`. */
export type StallFault = Lasting & OnNode & { readonly kind: 'stall' };

/** Made by `slow`. */
export type SlowFault = Lasting &
  OnNode & {
    readonly kind: 'slow';
    /** How many times as long CPU work takes. */
    readonly factor?: number | undefined;
    /** How long each arriving message waits before it is handled. */
    readonly delay?: DistributionSpec | undefined;
  };

/** Made by `destroy`. */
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

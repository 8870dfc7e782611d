/** The type of a fault profile. */
import type { FaultFamily } from '../core/family.ts';

/** A fault profile: a named configuration of the nemesis, which determines the faults that it generates. */
export interface NemesisProfile {
  readonly name: string;
  /** A one-line description of the profile. */
  readonly doc: string;
  readonly families: readonly FaultFamily[];
  /** Whether to use swarm testing, which disables each family with probability ½ in each schedule. */
  readonly swarm: boolean;
  /** The maximum number of faults in one schedule, at least 1. */
  readonly maxFaults: number;
  /**
   * The total severity of one schedule, where each fault has a severity from 0 to 1. A schedule has either a few severe
   * faults or many mild ones.
   */
  readonly severity: number;
  /** Whether faults may be permanent and may take down a quorum. If so, only safety is checked. */
  readonly unrestricted: boolean;
  /**
   * Whether each family generates all its kinds of fault. If false, some kinds, such as `stall`, are left out, so that
   * the schedules for a given seed stay the same.
   * @defaultValue `false`
   */
  readonly allKinds?: boolean;
}

/** The data type of release faults. The constructor with the same name as the kind documents its behaviour. */
import type { Micros } from '../../base/time.ts';
import type { Lasting, Nodes } from './timing.ts';

/** The data of a `badVersion` fault. */
export type BadVersionFault = Lasting & {
  readonly kind: 'bad-version';
  /** The nodes that receive the bad version, in rollout order. */
  readonly nodes: Nodes;
  /** The name of the faulty version. If it is absent, the fault applies whichever version a node runs. */
  readonly version?: string | undefined;
  /** The time between the rollout to one node and the next. */
  readonly stagger: Micros;
  /** The probability that each request ends in an error after it has been processed. */
  readonly errors?: number | undefined;
  /** The factor by which CPU work takes longer. */
  readonly factor?: number | undefined;
  /** The time that the process runs before it crashes. */
  readonly diesAfter?: Micros | undefined;
  /** The time from each crash to the restart. */
  readonly down: Micros;
};

export type ReleaseFault = BadVersionFault;

/** The interface by which checks and coverage follow a running world. */
import type { DiskLoss } from './disk/disk.ts';
import type { Node } from './nodes/node.ts';

/** Observes a running world, for checks and coverage. */
export interface Observer {
  /** @internal Set if the simulation itself depends on it, so that it stays when a run continues without its checks. */
  readonly isPartOfSystem?: true;
  /** Called after a watched node has handled an event. */
  handled(node: Node): void;
  /** Called when any node has lost its memory, and possibly data on disk. */
  crashed?(node: Node, loss: CrashLoss): void;
  /** @internal Called when a replica has dropped the part of its log that a new leader does not have. */
  discarded?(node: Node): void;
  /** Called when a fault starts or ends. */
  disturbed?(): void;
}

/** The data that a crash lost, and the faults responsible. */
export interface CrashLoss extends DiskLoss {
  /** The ids of the faults that crashed the node. */
  readonly crashFaults: readonly string[];
}

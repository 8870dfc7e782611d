/** The description of a simulated system that the nemesis needs. */
import type { Micros } from '../../base/time.ts';

export interface NemesisNode {
  readonly id: string;
  readonly role: string;
  readonly zone: string;
  readonly region: string;
  /** The versions that the node can run, starting with its initial one. */
  readonly versions?: readonly string[];
}

export interface NemesisTopology {
  readonly nodes: readonly NemesisNode[];
  /** The length of the run. */
  readonly end: Micros;
}

/** What a check is: something that watches a run and ends with a verdict. */
import type { DiskView } from '../../world/disk.ts';
import type { Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import type { NeverBegun } from './unsent-requests.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import type { NodeRef } from '../../world/actor.ts';
import type { Lifecycle } from '../../world/node.ts';
import type { Verdict } from './verdict.ts';

/** A node as a check sees it. `state` is live: read it, keep nothing of it, change nothing. */
export interface NodeView {
  readonly id: string;
  readonly role: string;
  readonly phase: string;
  readonly status: Lifecycle;
  readonly zone: string;
  readonly region: string;
  /** How often it has booted. */
  readonly life: number;
  readonly state: unknown;
  /** What it would read from its disk now. */
  readonly disk?: DiskView;
}

/** A run as a check sees it. */
export interface RunView {
  readonly now: Micros;
  /** When the run ends. */
  readonly end: Micros;
  /** When the last fault has healed: 0 without faults, undefined when one never heals. */
  readonly healedAt: Micros | undefined;
  /** When the last fault ends, where a fault that never heals counts from its start. Undefined if a fault ends after the run does. */
  readonly recoveryFrom?: Micros | undefined;
  /** When the first fault begins; undefined without faults. */
  readonly firstFaultAt: Micros | undefined;
  readonly nodes: readonly NodeView[];
  readonly operations: readonly Operation[];
  readonly metrics: Metrics;
  /** While each fault is in force, in the order of their beginnings; what never ends is so to the end of the run. */
  readonly faults: readonly { readonly at: Micros; readonly until: Micros }[];
  /** Requests that were due and never begun, because an answer took longer than `longest`. Pass `among` to look at only these operations. */
  neverBegun(longest: Micros, among?: readonly Operation[]): readonly NeverBegun[];
  /** The node called so. Throws SimulationError when there is none. */
  node(ref: NodeRef | string): NodeView;
  /** Its state, typed by the caller; undefined while it is down. */
  state<S>(ref: NodeRef | string): S | undefined;
}

/** A check at work in one run. */
export interface CheckRun {
  /** An event has been handled on a watched node, or it has crashed or booted. */
  handled?(node: NodeView): void;
  /** A fault has begun, or ended. */
  disturbed?(): void;
  /** The run is over. */
  finish(): Verdict;
  /**
   * It blames the faults when it is violated. Then it is shown the same run without them, and says what it says instead; undefined:
   * the faults did it.
   */
  withoutFaults?(faultless: FaultlessRun): Verdict | undefined;
}

/** What the same run came to without faults. */
export interface FaultlessRun {
  readonly nodes: readonly { readonly id: string; readonly status: string }[];
  readonly operations: readonly Operation[];
}

export interface Check {
  /** The title that reports show. */
  readonly name: string;
  /**
   * The stable name by which repros, search files and expectations refer to the check. Set it with `withId`.
   * @defaultValue the title
   */
  readonly id?: string;
  /**
   * The check is about faults, so it does not apply to a run that has none.
   * @defaultValue false
   */
  readonly needsFaults?: boolean;
  readonly kind: Verdict['kind'];
  /** One line for people: what is promised. */
  readonly promise: string;
  /** Its witness can say what is `lost`: then the run watches for what may have lost it. Default false. */
  readonly findsLosses?: boolean;
  /** Names of the nodes whose states it reads while the run goes on; absent: none, it judges at the end. */
  watches?(view: RunView): readonly string[];
  begin(view: RunView): CheckRun;
}

/** What a state predicate answers: true, or why not. */
export type Answer =
  | boolean
  | string
  | {
      readonly sentence: string;
      readonly nodes?: readonly string[];
      readonly facts?: Readonly<Record<string, unknown>>;
    };

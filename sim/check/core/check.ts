/**
 * The interface of a check: it observes a run and returns a verdict at the end.
 *
 * Invariants:
 * 1. A `Check` keeps no state between runs. `begin` creates the state of one run, before any node boots.
 * 2. `handled` is called between steps, so it never sees a state that is half updated.
 * 3. A check only observes. It sends no message and changes no state, so adding one changes no event of a node.
 */
import type { DiskView } from '../../world/disk/disk.ts';
import type { Micros } from '../../base/time.ts';
import type { Fault } from '../../faults/core/fault.ts';
import type { Operation } from '../../history/operation.ts';
import type { UnsentRequests } from './unsent-requests.ts';
import type { Metrics } from '../../metrics/metrics.ts';
import type { NodeRef } from '../../world/actors/actor.ts';
import type {
  CallObserver,
  MessageObserver,
  ResultObserver,
  SideCallObserver,
} from '../../world/calls/call-observer.ts';
import type { Lifecycle } from '../../world/nodes/node.ts';
import type { Forecasts } from './forecasts.ts';
import type { RunMeasurements } from './run-measurements.ts';
import type { Verdict, Witness } from './verdict.ts';

/** A check's view of a node. `state` is the live object: do not modify it or keep references into it. */
export interface NodeView {
  readonly id: string;
  readonly role: string;
  readonly phase: string;
  readonly status: Lifecycle;
  readonly zone: string;
  readonly region: string;
  /** The node's incarnation. It starts at 0, and increases each time that the node's process ends. */
  readonly life: number;
  readonly state: unknown;
  /** The current contents of the node's disk, as the node would read them. */
  readonly disk?: DiskView;
}

/** A check's view of a run. */
export interface RunView {
  readonly now: Micros;
  /** The time at which the run ends. */
  readonly end: Micros;
  /** The time at which the last fault heals. It is 0 without faults, and undefined if a fault never heals. */
  readonly healedAt: Micros | undefined;
  /**
   * Returns true if `healedAt` is still to come and not yet known, as in a pilot run. Reading it then costs a second run.
   * @internal
   */
  expectsFaults?(): boolean;
  /**
   * The time from which recovery is measured: the end of the last fault, where a permanent fault counts from its start.
   * Undefined if a fault ends after the run does.
   */
  readonly recoveryFrom?: Micros | undefined;
  /** The time at which the first fault starts, or undefined without faults. */
  readonly firstFaultAt: Micros | undefined;
  readonly nodes: readonly NodeView[];
  readonly operations: readonly Operation[];
  readonly metrics: Metrics;
  /** The active interval of each fault, sorted by start time. A permanent fault is active until the end of the run. */
  readonly faults: readonly { readonly at: Micros; readonly until: Micros; readonly fault?: Fault }[];
  /**
   * Returns the time at which the streams that wait for a retransmission at `time` have all resumed, or `time` if none waits.
   * @internal
   */
  resumedAfter?(time: Micros): Micros;
  /**
   * Returns the sender and the receiver of each link on which a message has been sent.
   * @internal
   */
  usedLinks?(): readonly (readonly [string, string])[];
  /**
   * Returns the requests that were due but never sent, because their client waited longer than `longest` for an earlier
   * response (coordinated omission). Pass `among` to consider only those operations.
   */
  neverBegun(longest: Micros, among?: readonly Operation[]): readonly UnsentRequests[];
  /**
   * Reads the history as a stream. If the run drops its history, `read` gets each operation with its final outcome, in order, before the
   * checks finish. The returned function tells whether that has happened; if not, ignore what `read` got and use `operations`.
   */
  readonly follow?: ((read: (operation: Operation) => void) => () => boolean) | undefined;
  /** Keeps operations that a witness names in the result of a run that drops its history. */
  readonly cite?: ((operations: readonly Operation[]) => void) | undefined;
  /** What `follow` delivers, if not the requests of users. Messages use it as their noun. */
  readonly measures?: 'calls';
  /**
   * Present if the scenario requires a steady state. An SLO that held passes its verdict through it.
   * @internal
   */
  readonly steadyState?: Forecasts | undefined;
  /**
   * Asks the checks that begin afterwards for a `plot` in their verdicts, which takes memory for each event.
   * @internal
   */
  wantsPlots?: boolean;
  /**
   * Starts to record the crashes and failovers that `withLossCause` needs. A check sets `findsLosses` instead.
   * @internal
   */
  recordDisruptions?(): void;
  /**
   * Adds the crash or failover that has caused the loss of a witness. Call it only when the checks have finished.
   * @internal
   */
  withLossCause?(witness: Witness): Witness;
  /** Returns the node metrics and unsent requests as the result has them. Call it only when the run has ended. */
  measurements?(): RunMeasurements;
  /** Passes the events of every call to a node to `observer`, except those of control messages such as health checks. */
  observe?(ref: NodeRef | string, observer: CallObserver): void;
  /**
   * Passes the results of the calls to a node that have a cache or a policy to `observer`.
   * @internal
   */
  observeResults?(ref: NodeRef | string, observer: ResultObserver): void;
  /**
   * Passes the asynchronous and optional calls to a component, given its first node, to `observer`.
   * @internal
   */
  observeSideCalls?(ref: NodeRef | string, observer: SideCallObserver): void;
  /**
   * Passes the messages that a node stores in a log or takes from one to `observer`.
   * @internal
   */
  observeMessages?(ref: NodeRef | string, observer: MessageObserver): void;
  /**
   * Tells a recorded run which state the check's violated predicate reads, so that its report can start there.
   * @internal
   */
  recordReads?(check: string, predicate: (view: RunView) => unknown, isAtEnd?: boolean): void;
  /**
   * Returns the node with this name.
   * @throws SimulationError if there is no such node.
   */
  node(ref: NodeRef | string): NodeView;
  /** Returns a node's state, or undefined while the node is down. Its type is that of the reference, unless `S` is given. */
  state<S, Own = never>(ref: NodeRef<unknown, Own> | string): ([Own] extends [never] ? S : Own) | undefined;
  /**
   * Returns what a node's wall clock shows now, with its skew and all clock faults, even while the node is paused or down.
   * Reading it does not affect the run.
   */
  clock(ref: NodeRef | string): {
    /** The value of `ctx.clock.wall` on the node, in µs since the start of the run. */
    readonly wall: Micros;
    /** The value of `Date.now()` on the node, in milliseconds since 1970. */
    readonly dateNow: number;
  };
}

/** The callbacks of a check during one run. */
export interface CheckRun {
  /** Called after a watched node has handled an event, crashed or booted. */
  handled?(node: NodeView): void;
  /** Called when a fault starts or ends. */
  disturbed?(): void;
  /** Returns whether a coverage check has been met so far. Reactive search aims faults at the step that meets it. */
  isMet?(): boolean;
  /** Returns whether an invariant has been violated so far. Shrinking then ends the run. */
  isViolated?(): boolean;
  /** Called when the run ends. Returns the verdict. */
  finish(): Verdict;
  /**
   * Called after a violation with the result of the same run without faults. Returns a replacement verdict, or
   * undefined if the faults caused the violation. Implement it for checks that attribute violations to faults.
   */
  withoutFaults?(faultless: FaultlessRun): Verdict | undefined;
}

/** The result of the same run without faults. */
export interface FaultlessRun {
  /** @internal */
  readonly world?: object | undefined;
  readonly nodes: readonly { readonly id: string; readonly status: string }[];
  readonly operations: readonly Operation[];
}

/** A property that a run must satisfy, with the code that evaluates it. */
export interface Check {
  /** The title that reports show. */
  readonly name: string;
  /**
   * The stable name by which repros, search files and expectations refer to the check. Set it with `withId`.
   * @defaultValue The title.
   */
  readonly id?: string;
  /**
   * The `type` and the `scope` of its verdict.
   * @internal
   */
  readonly about?: Pick<Verdict, 'type' | 'scope'>;
  /**
   * The part of the title that the check shares with its versions for other components: `writes` for `writes (orders)`. If its verdict is
   * `irrelevant` and that of another version is not, it is skipped.
   * @defaultValue None.
   */
  readonly group?: string;
  /**
   * Whether the check is about faults, and is therefore skipped in a run that has none.
   * @defaultValue `false`
   */
  readonly needsFaults?: boolean;
  /**
   * Whether the check reads `view.operations`. A run with `history: 'auto'` drops its history only if no check does.
   * @defaultValue `true`
   */
  readonly needsHistory?: boolean;
  /**
   * The time that the check allows after the last fault. A search extends its runs by that much.
   * @internal
   */
  readonly recoveryTime?: Micros;
  /**
   * Set if the check reads the final state, and the scenario has not chosen its `recoveryTime`.
   * @internal
   */
  readonly hasDefaultDeadline?: true;
  /**
   * Set if the check must hold in every state, and so needs no time for recovery.
   * @internal
   */
  readonly isInvariant?: true;
  /**
   * Set if the user's function reads nodes after the faults. A search tests whether it asks too much of one that is cut off.
   * @internal
   */
  readonly comparesNodes?: true;
  readonly kind: Verdict['kind'];
  /** A one-line description of the guarantee that the check verifies. */
  readonly promise: string;
  /**
   * Whether the witness may report lost operations in `lost`. If so, the run records crashes and failovers to identify
   * the cause.
   * @defaultValue `false`
   */
  readonly findsLosses?: boolean;
  /**
   * Returns the names of the nodes whose state the check reads during the run. Omit it if the check only runs at the
   * end.
   */
  watches?(view: RunView): readonly string[];
  begin(view: RunView): CheckRun;
}

/** The result of a state predicate: true if it holds, otherwise false or an explanation of the violation. */
export type PredicateResult =
  | boolean
  | string
  | {
      readonly sentence: string;
      readonly nodes?: readonly string[];
      readonly facts?: Readonly<Record<string, unknown>>;
    };

/** Runs the checks of one simulation run, and notifies each check of events on the nodes that it watches. */
import { typeAndScope } from '../../base/check-type.ts';
import { checkError } from '../../base/guarded.ts';
import { instantText, type Micros } from '../../base/time.ts';
import type { Warning } from '../../base/diagnostics/warning.ts';
import type { History } from '../../history/history.ts';
import { measureRun, type RunMeasurements } from './run-measurements.ts';
import { unsentRequests, type UnsentRequests } from './unsent-requests.ts';
import { waitingAt } from '../../world/clients/load-backlog.ts';
import type { NodeRef } from '../../world/actors/actor.ts';
import type {
  CallObserver,
  MessageObserver,
  ResultObserver,
  SideCallObserver,
} from '../../world/calls/call-observer.ts';
import type { Node } from '../../world/nodes/node.ts';
import { observedUnixMs } from '../../world/host/simulated-host.ts';
import type { World } from '../../world/world.ts';
import type { Observer } from '../../world/observer.ts';
import type { Check, CheckRun, FaultlessRun, NodeView, RunView } from './check.ts';
import { withCause, type Disturbance } from './loss.ts';
import { DisruptionRecorder } from './disruptions.ts';
import type { Forecasts } from './forecasts.ts';
import { gapsIn } from './gaps.ts';
import { notEvaluated } from './not-evaluated.ts';
import { stateReads } from './state-reads.ts';
import type { Rerun, Verdict, Witness } from './verdict.ts';
import { beginCheck, validateVerdict } from './validation.ts';
import { requireSynchronous } from '../../base/synchronous.ts';
import { UnreadableValue } from '../../base/values/comparable.ts';
import { undecided } from '../../base/diagnostics/undecided.ts';

/** The facts about a run that follow from its duration and its faults. */
export type RunSpan = Pick<RunView, 'end' | 'healedAt' | 'recoveryFrom' | 'firstFaultAt' | 'faults' | 'expectsFaults'>;

/** The rules of a scenario that requires a steady state, for one run. */
export interface SteadyStateRules extends Forecasts {
  /** The nodes whose events `handled` needs. */
  readonly watched: readonly string[];
  handled(node: NodeView): void;
  /** Tests the checks that held in a longer run, if this one may have ended too early. `rerun` returns no verdicts if it cannot. */
  confirmed(verdicts: readonly Verdict[], events: number, rerun: Rerun | undefined): readonly Verdict[];
  /** Returns the gaps that a longer run has not closed, and the misses that an SLO hides. */
  warnings(verdicts: readonly Verdict[]): readonly Warning[];
}

/** Returns a function that attributes the exceptions of `act` to the check with this name, if there is one. */
function inCheck<A extends unknown[], R>(name: string | undefined, act: (...args: A) => R): (...args: A) => R {
  if (name === undefined) return act;
  return (...args) => {
    try {
      return act(...args);
    } catch (error) {
      throw checkError(error, name);
    }
  };
}

const asked = <T>(name: string, act: () => T): T => requireSynchronous(inCheck(name, act)(), `the check “${name}”`);

const uncompared = ({ name, kind }: Check, { message }: UnreadableValue): Verdict => ({
  check: name,
  kind,
  ...undecided('state-unreadable', message),
});

function followerOf(history: History): RunView['follow'] {
  return (read) => {
    history.follow(read);
    return () => history.isDropped;
  };
}

function citerOf(history: History): RunView['cite'] {
  return (operations) => {
    for (const operation of operations) history.excerpt.add(operation);
  };
}

/** Returns the node's present observer followed by `observer`, which does not see control messages. */
function addedObserver({ callObserver: earlier, actor }: Node, observer: CallObserver): CallObserver {
  const control = new Set([...actor.controlMessages, 'health', '/metrics', '/logs']);
  return (event, call, at, failure) => {
    earlier?.(event, call, at, failure);
    if (!control.has(call.message)) observer(event, call, at, failure);
  };
}

/** They are read on demand, because a pilot run knows them late. They are own properties, so a copy of a view has them. */
const SPAN_FIELDS: PropertyDescriptorMap = Object.fromEntries(
  (['healedAt', 'recoveryFrom', 'firstFaultAt', 'faults'] as const).map((field) => [
    field,
    {
      enumerable: true,
      get(this: WorldView) {
        const value = this.span[field];
        const isEnd = typeof value === 'number' && field !== 'firstFaultAt';
        return isEnd ? Math.max(value, this.freedoms.hiddenUntil) : value;
      },
    },
  ]),
);

/**
 * Do not assign function literals to fields here. V8 allocates them in the old generation, where they keep the world of
 * a finished run alive until a full collection.
 */
class WorldView implements RunView {
  declare readonly healedAt: RunSpan['healedAt'];
  declare readonly recoveryFrom: RunSpan['recoveryFrom'];
  declare readonly firstFaultAt: RunSpan['firstFaultAt'];
  declare readonly faults: RunSpan['faults'];
  readonly follow: RunView['follow'];
  readonly cite: RunView['cite'];
  private readonly world: World;
  readonly span: RunSpan;
  readonly freedoms: World['freedoms'];
  steadyState: RunView['steadyState'] = undefined;
  /** The name of the check whose `begin` is running, and which therefore owns new observers. */
  beginning: string | undefined = undefined;
  /** The effects of the faults, once the run has ended. */
  disturbances: readonly Disturbance[] = [];
  private disruptions: DisruptionRecorder | undefined = undefined;

  constructor(world: World, span: RunSpan) {
    this.world = world;
    this.span = span;
    this.freedoms = world.freedoms;
    Object.defineProperties(this, SPAN_FIELDS);
    this.follow = followerOf(world.history);
    this.cite = citerOf(world.history);
  }

  get end(): Micros {
    return this.world.queue.isClosed ? this.world.now : this.span.end;
  }

  get now(): Micros {
    return this.world.now;
  }

  get nodes(): readonly NodeView[] {
    return this.world.nodes;
  }

  get operations(): RunView['operations'] {
    return this.world.history.operations;
  }

  get metrics(): RunView['metrics'] {
    return this.world.metrics;
  }

  expectsFaults(): boolean {
    return this.span.expectsFaults?.() === true;
  }

  neverBegun(longest: Micros, among = this.operations): readonly UnsentRequests[] {
    const { now, nodes } = this.world;
    return unsentRequests({
      operations: among,
      waiting: waitingAt(nodes, now),
      end: now,
      longest: () => longest,
    });
  }

  resumedAfter(time: Micros): Micros {
    return this.world.network.backoffs.lastAt(time)?.until ?? time;
  }

  usedLinks(): readonly (readonly [string, string])[] {
    const { network, nodes } = this.world;
    return Array.from(network.table.ends(), ([from, to]) => [(nodes[from] as Node).id, (nodes[to] as Node).id]);
  }

  recordDisruptions(): void {
    this.disruptions ??= new DisruptionRecorder(this.world);
  }

  withLossCause(witness: Witness): Witness {
    const { disruptions, disturbances } = this;
    if (disruptions === undefined || witness.lost === undefined) return witness;
    return withCause(witness, this.operations, disruptions.all, disturbances);
  }

  measurements(): RunMeasurements {
    return measureRun(this.world);
  }

  observe(ref: NodeRef | string, observer: CallObserver): void {
    const node = this.node(ref);
    node.callObserver = addedObserver(node, inCheck(this.beginning, observer));
  }

  observeResults(ref: NodeRef | string, observer: ResultObserver): void {
    (this.node(ref).resultObservers ??= []).push(inCheck(this.beginning, observer));
  }

  observeSideCalls(ref: NodeRef | string, observer: SideCallObserver): void {
    (this.node(ref).sideCallObservers ??= []).push(inCheck(this.beginning, observer));
  }

  observeMessages(ref: NodeRef | string, observer: MessageObserver): void {
    (this.node(ref).messageObservers ??= []).push(inCheck(this.beginning, observer));
  }

  recordReads(check: string, predicate: (view: RunView) => unknown, isAtEnd = false): void {
    const { trace, queue } = this.world;
    trace?.trace.checkReads.push({ check, row: isAtEnd ? 0 : queue.currentCause, reads: stateReads(this, predicate) });
  }

  node(ref: NodeRef | string): Node {
    if (typeof ref === 'string') return this.world.named(ref);
    const node = this.world.nodes[ref.index];
    return node?.ref === ref ? node : this.world.named(ref.id);
  }

  state<S>(ref: NodeRef | string): S | undefined {
    const node = this.node(ref);
    const { host } = this.world.guards;
    if (host !== undefined) host.lastRead = node;
    this.world.withholding?.isRead(node);
    return node.status === 'up' || node.status === 'paused' ? (node.state as S) : undefined;
  }

  clock(ref: NodeRef | string): ReturnType<RunView['clock']> {
    // In a derived view, `node` may return a wrapper, which would create a clock of its own.
    const node = this.world.nodes[this.node(ref).index] as Node;
    return { wall: node.clock.wallReading, dateNow: observedUnixMs(node) };
  }
}

export class CheckRunner implements Observer {
  readonly view: WorldView;
  readonly steadyState: SteadyStateRules | undefined;
  private readonly world: World;
  private readonly checks: Check[];
  private readonly runs: CheckRun[];
  private own: readonly Verdict[] | undefined = undefined;
  /** The checks that could not compare a value after an event. */
  private readonly unreadable = new Map<object, UnreadableValue>();
  /** For each node index, the checks that watch the node. */
  private readonly watchers: Pick<CheckRun, 'handled'>[][] = [];

  constructor(world: World, span: RunSpan, checks: readonly Check[], steady?: (view: RunView) => SteadyStateRules) {
    this.world = world;
    const view = new WorldView(world, span);
    if (checks.some(({ findsLosses }) => findsLosses === true)) view.recordDisruptions();
    this.view = view;
    this.steadyState = steady?.(view);
    view.steadyState = this.steadyState;
    if (this.steadyState !== undefined) this.watch(this.steadyState.watched, this.steadyState);
    this.checks = [...checks];
    this.runs = checks.map((check) => {
      view.beginning = check.name;
      return beginCheck(check, view, (ids, run) => this.watch(ids, run));
    });
    view.beginning = undefined;
    world.observers.push(this);
  }

  private watch(ids: readonly string[], watcher: Pick<CheckRun, 'handled'>): void {
    for (const id of ids) {
      const node = this.world.named(id);
      node.watched = true;
      (this.watchers[node.index] ??= []).push(watcher);
    }
  }

  /** Adds a check that reads only the stored history, and so can begin at any time. */
  add(check: Check): void {
    this.checks.push(check);
    this.runs.push(beginCheck(check, this.view));
  }

  handled(node: Node): void {
    const watchers = this.watchers[node.index];
    if (watchers === undefined) return;
    for (const run of watchers) {
      try {
        run.handled?.(node);
      } catch (error) {
        if (!(error instanceof UnreadableValue)) throw this.errorOf(run, error);
        this.unreadable.set(run, error);
      }
    }
  }

  disturbed(): void {
    for (const run of this.runs) {
      try {
        run.disturbed?.();
      } catch (error) {
        throw this.errorOf(run, error);
      }
    }
  }

  /** Names a node that is down, because a common mistake is to expect that it has a state. */
  private errorOf(run: Pick<CheckRun, 'handled'>, error: unknown): unknown {
    const check = this.checks[this.runs.indexOf(run as CheckRun)];
    if (check === undefined) return error;
    const down = this.world.nodes.find(({ status }) => status === 'crashed' || status === 'gone');
    return checkError(
      error,
      check.name,
      `, at ${instantText(this.world.now)}${down ? ` while ${down.id} was down` : ''},`,
    );
  }

  /** Returns the verdicts of the invariants that a run in progress has already violated. */
  violationsSoFar(): readonly Verdict[] {
    return this.runs.flatMap((run) => (run.isViolated?.() === true ? run.finish() : []));
  }

  /** Evaluates the checks after the last event. This part of `finish` starts no other run. */
  conclude(): readonly Verdict[] {
    const verdictOf = (check: Check, i: number): Verdict =>
      validateVerdict(
        asked(check.name, () => this.verdictOf(this.runs[i] as CheckRun, check)),
        check.name,
      );
    return (this.own = this.world.finishChecks(() => this.checks.map(verdictOf)));
  }

  /**
   * Returns the verdicts. `faults` describes the effects of the scheduled faults. `faultless` repeats the run without
   * faults, and returns undefined if that run aborts.
   */
  finish(faults: readonly Disturbance[], faultless: () => FaultlessRun | undefined): readonly Verdict[] {
    let other: FaultlessRun | undefined;
    const own = this.own ?? this.conclude();
    const verdicts = this.runs.map((run, i) => {
      const { name, id = name, about } = this.checks[i] as Check;
      const fields = { id, ...typeAndScope({ check: name, id, ...about }) };
      const verdict = own[i] as Verdict;
      if (verdict.status !== 'violated' || run.withoutFaults === undefined) return { ...verdict, ...fields };
      const without = (other ??= faultless());
      return { ...((without && asked(name, () => run.withoutFaults?.(without))) ?? verdict), ...fields };
    });
    this.view.disturbances = faults;
    return verdicts.map((one) => (one.witness?.lost ? { ...one, witness: this.view.withLossCause(one.witness) } : one));
  }

  /** After a gap in the simulation, a check can throw on a state that a real system would never have had. */
  private verdictOf(run: CheckRun, check: Check): Verdict {
    try {
      const verdict = run.finish();
      const earlier = this.unreadable.get(run);
      return earlier === undefined || verdict.status === 'violated' ? verdict : uncompared(check, earlier);
    } catch (error) {
      if (error instanceof UnreadableValue) return uncompared(check, error);
      if (gapsIn(this.world).length === 0) throw error;
      return notEvaluated(check, 'the simulation has a gap', 'simulation-gap');
    }
  }
}
